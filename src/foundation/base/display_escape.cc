#include "base/display_escape.h"

#include <fmt/format.h>

#include <algorithm>

namespace hamster::base {

std::size_t control_bytes(std::string_view text) {
    const auto byte = [text](std::size_t i) {
        return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U;
    };
    if (byte(0) < 0x20 || byte(0) == 0x7F) return 1;
    if (byte(0) == 0xC2 && byte(1) >= 0x80 && byte(1) < 0xA0) return 2;
    const bool is_separator = byte(1) == 0x80 && byte(2) >= 0xA8 && byte(2) <= 0xAE;
    const bool is_isolate = byte(1) == 0x81 && byte(2) >= 0xA6 && byte(2) <= 0xA9;
    return byte(0) == 0xE2 && (is_separator || is_isolate) ? 3 : 0;
}

std::string escape_for_display(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const std::size_t control = control_bytes(text);
        const std::string_view piece = text.substr(0, std::max<std::size_t>(control, 1));
        if (piece == "\n") {
            out += "\\n";
        } else if (piece == "\t") {
            out += "\\t";
        } else if (piece == "\\") {
            out += "\\\\";
        } else if (control == 0) {
            out += piece;
        } else {
            for (const char c : piece) {
                out += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
            }
        }
        text.remove_prefix(piece.size());
    }
    return out;
}

}  // namespace hamster::base
