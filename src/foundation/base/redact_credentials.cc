#include "base/redact_credentials.h"

#include <algorithm>

#include "base/ascii_case.h"

namespace hamster::base {

namespace {

// An access key may be a secret in the wrong field.
constexpr std::string_view kNamesOfCredentials[] = {
    "accesskeyid", "credential", "signature", "security-token", "identitytoken", "customer-key"};

// The length of what stands between a name and its value: in a query, escaped any number of times,
// or in a condition of a form. 0: `lower` does not begin with that.
std::size_t length_of_equals_sign(std::string_view lower) {
    constexpr std::string_view kInCondition = "\", \"";
    if (lower.starts_with('=')) return 1;
    if (lower.starts_with(kInCondition)) return kInCondition.size();
    if (!lower.starts_with('%')) return 0;
    std::size_t at = 1;
    while (lower.substr(at).starts_with("25")) at += 2;
    return lower.substr(at).starts_with("3d") ? at + 2 : 0;
}

// Where the first value at or after `from` begins, or npos.
std::size_t next_credential(std::string_view lower, std::size_t from) {
    for (std::size_t at = from; at < lower.size(); ++at) {
        for (const std::string_view name : kNamesOfCredentials) {
            if (!lower.substr(at).starts_with(name)) continue;
            const std::size_t sign = length_of_equals_sign(lower.substr(at + name.size()));
            if (sign != 0) return at + name.size() + sign;
        }
    }
    return std::string_view::npos;
}

}  // namespace

std::string redact_credentials(std::string_view text) {
    if (text.find_first_of("=%\"") == std::string_view::npos) return std::string(text);
    const std::string lower = lower_case(text);
    std::string out;
    for (std::size_t from = 0; from < text.size();) {
        const std::size_t value = std::min(next_credential(lower, from), text.size());
        out += text.substr(from, value - from);
        if (value < text.size()) out += "[hidden]";
        from = text.find_first_of("&\" ", value);
    }
    return out;
}

}  // namespace hamster::base
