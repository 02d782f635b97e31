#include "cli/text/shown_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

namespace hamster::cli {

namespace {

// Bytes of the control character at the beginning of `text`; 0: there is none. C0 and DEL; C1,
// which is 0xC2 and a byte below 0xA0; the separators of lines and the marks that change the
// direction of writing: U+2028 to U+202E and U+2066 to U+2069.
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

std::string with_layout_only(std::string_view text, bool keeps_direction) {
    std::string out;
    while (!text.empty()) {
        const std::size_t control = control_bytes(text);
        const std::string_view piece = text.substr(0, std::max<std::size_t>(control, 1));
        const bool is_layout = piece == "\n" || piece == "\t" || text.starts_with("\r\n") ||
                               (control == 3 && keeps_direction);
        if (control == 0 || is_layout) {
            out += piece;
        } else {
            out += shown_text(piece);
        }
        text.remove_prefix(piece.size());
    }
    return out;
}

}  // namespace

std::string shown_text(std::string_view text) {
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

std::string shell_word(std::string_view text) {
    constexpr std::string_view kPlain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-./:=@_";
    if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos) {
        return std::string(text);
    }
    bool has_controls = false;
    for (std::size_t i = 0; i < text.size() && !has_controls; ++i) {
        has_controls = control_bytes(text.substr(i)) > 0;
    }
    std::string word = has_controls ? "$'" : "'";
    const std::string quote = has_controls ? "\\'" : "'\\''";
    for (const char c : has_controls ? shown_text(text) : std::string(text)) {
        word += c == '\'' ? quote : std::string(1, c);
    }
    return word + "'";
}

std::string without_controls(std::string_view text) { return with_layout_only(text, true); }

std::string csv_for_terminal(std::string_view text) { return with_layout_only(text, false); }

std::string json_for_terminal(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const auto byte = [text](std::size_t i) -> unsigned {
            return static_cast<unsigned char>(text[i]);
        };
        const std::size_t control = control_bytes(text);
        if (control == 0 || byte(0) < 0x20) {  // the latter are only between values
            out += text.front();
        } else {
            const unsigned point = control == 3
                                       ? 0x2000U | ((byte(1) & 0x3FU) << 6U) | (byte(2) & 0x3FU)
                                       : byte(control - 1);
            out += fmt::format("\\u{:04x}", point);
        }
        text.remove_prefix(std::max<std::size_t>(control, 1));
    }
    return out;
}

}  // namespace hamster::cli
