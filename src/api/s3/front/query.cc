#include "s3/front/query.h"

#include <array>

#include "base/ascii_case.h"

namespace hamster::s3 {

bool is_query(const RequestHead& head) {
    if (head.has_param("Action")) return head.method == "POST" || head.method == "GET";
    return head.method == "POST" && base::lower_case(head.header("content-type").value_or(""))
                                        .starts_with("application/x-www-form-urlencoded");
}

runtime::Task<S3Result<std::string>> read_query_body(ByteSource* body, std::size_t limit) {
    std::string text;
    std::array<std::byte, 4096> piece{};
    while (text.size() <= limit) {
        CO_TRY_ASSIGN(auto got, co_await body->read_some(piece));
        if (got == 0) co_return text;
        text += base::as_text(base::Bytes(piece).first(got));
    }
    co_return refuse(ErrorCode::kEntityTooLarge, "This request is too large: it may have at most " +
                                                     std::to_string(limit / 1024) + " KiB.");
}

}  // namespace hamster::s3
