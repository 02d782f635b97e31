#include "s3/front/query_headers.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "base/letters.h"
#include "s3/auth/auth_header.h"
#include "s3/wire/checksum_names.h"

namespace hamster::s3 {

namespace {

// Of the body that was there when the URL was made, which was none. SDKs put it into the query
// without a thought; who means it signs it as a header.
bool is_about_body(std::string_view name) {
    constexpr std::string_view kPrefix = "x-amz-checksum-";
    if (name == "x-amz-sdk-checksum-algorithm") return true;
    return name.starts_with(kPrefix) && parse_algorithm(name.substr(kPrefix.size())).has_value();
}

// Headers come in lines. A name or value that holds the end of one would be signed like two.
bool is_header(std::string_view name, std::string_view value) {
    const auto is_plain = [](unsigned char c) { return (c >= 0x20 && c != 0x7F) || c == '\t'; };
    return std::ranges::all_of(value, is_plain) && std::ranges::all_of(name, [](unsigned char c) {
               return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
           });
}

}  // namespace

bool is_condition_param(std::string_view name) {
    const std::string lower = base::lower_case(name);
    return lower == "if-match" || lower == "if-none-match" || lower == "if-modified-since" ||
           lower == "if-unmodified-since";
}

S3Result<> hoist_params(RequestHead& head, const std::vector<std::string_view>* signed_headers) {
    for (const QueryParam& param : head.query) {
        if (is_signature_param(param.name)) continue;
        if (!is_amz_param(param.name) && !is_condition_param(param.name)) continue;
        std::string name = base::lower_case(param.name);
        if (!is_header(name, param.value)) {
            return refuse(ErrorCode::kInvalidArgument,
                          "A query parameter cannot be the header that it stands for.");
        }
        if (signed_headers != nullptr && is_about_body(name) &&
            !std::ranges::binary_search(*signed_headers, std::string_view(name))) {
            continue;
        }
        if (const auto present = head.header(name)) {
            if (*present == param.value) continue;
            return refuse(ErrorCode::kInvalidRequest,
                          "The header and the query parameter " + name + " differ.");
        }
        head.headers.push_back({std::move(name), param.value});
    }
    return {};
}

}  // namespace hamster::s3
