#include "cli/terminal.h"

#include <fmt/format.h>

#include <ostream>

namespace hamster::cli {

namespace {

// As a whole word: -s3 is not in -no-s3.
bool mentions(std::string_view text, std::string_view word) {
    const auto goes_on = [text](std::size_t at) {
        const char c = at < text.size() ? text[at] : ' ';
        return c == '-' || c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
               (c >= 'A' && c <= 'Z');
    };
    if (word.empty()) return false;
    for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
        if ((at == 0 || !goes_on(at - 1)) && !goes_on(at + word.size())) return true;
    }
    return false;
}

}  // namespace

int report_error(Terminal& terminal, const Error& error, int code) {
    terminal.err << fmt::format("hamster: {}\n", error.context);
    for (const ValueOrigin& origin : terminal.origins) {
        if (!mentions(error.context, origin.name) && !mentions(error.context, origin.value))
            continue;
        terminal.err << fmt::format("{} comes from {}\n", origin.name, origin.source);
    }
    return code;
}

}  // namespace hamster::cli
