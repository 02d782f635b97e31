#include "cli/text/csv_text.h"

namespace hamster::cli {

std::string csv_text(std::string_view text) {
    constexpr std::string_view kComputed = "=+-@\t\r\n'";
    std::string out;
    if (!text.empty() && kComputed.find(text.front()) != std::string_view::npos) out += '\'';
    for (const char c : text) {
        if (c == '"') out += '"';
        out += c;
    }
    if (out.find_first_of("\",\r\n") == std::string::npos) return out;
    return '"' + out + '"';
}

}  // namespace hamster::cli
