#include "s3/front/request.h"

#include <algorithm>

#include "base/assert.h"

namespace hamster::s3 {

// A request calls the next three functions about a hundred times. One copy of each stays in the
// processor's cache; a copy in each caller would have to be fetched each time.

[[gnu::noinline]] void append_all(std::string& out,
                                  std::initializer_list<std::string_view> pieces) {
    const std::size_t before = out.size();
    std::size_t after = before;
    for (const std::string_view piece : pieces) after += piece.size();
    out.resize_and_overwrite(after, [=](char* at, std::size_t) {
        at += before;
        for (const std::string_view piece : pieces) at = std::copy(piece.begin(), piece.end(), at);
        return after;
    });
}

[[gnu::noinline]] std::optional<std::string_view> RequestHead::header(std::string_view name) const {
    for (const Header& h : headers) {
        if (h.name == name) return h.value;
    }
    return std::nullopt;
}

[[gnu::noinline]] std::optional<std::string_view> RequestHead::param(std::string_view name) const {
    for (const QueryParam& p : query) {
        if (p.name == name) return p.value;
    }
    return std::nullopt;
}

bool RequestHead::has_param(std::string_view name) const { return param(name).has_value(); }

base::UserId Identity::anonymous_id() {
    base::UserId id;
    id.raw.fill(std::byte{0xFF});
    return id;
}

Identity Identity::anonymous() { return {anonymous_id(), "anonymous", "-"}; }

std::string RequestHead::url() const {
    std::string out = secure ? "https://" : "http://";
    out += header("host").value_or("localhost");
    return out + raw_path;
}

VerifiedRequest VerifiedRequest::for_page(std::string key, bool is_whole) const {
    HAMSTER_ASSERT(identity_.is_anonymous());
    VerifiedRequest page = *this;
    page.key_ = std::move(key);
    if (is_whole) {
        std::erase_if(page.head_.headers, [](const Header& one) {
            return one.name == "range" || one.name.starts_with("if-");
        });
    }
    return page;
}

std::string_view trimmed(std::string_view text) {
    while (text.starts_with(' ') || text.starts_with('\t')) text.remove_prefix(1);
    while (text.ends_with(' ') || text.ends_with('\t')) text.remove_suffix(1);
    return text;
}

}  // namespace hamster::s3
