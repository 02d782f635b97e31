#include "cli/root_key_file.h"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

namespace hamster::cli {

namespace {

constexpr std::size_t kMaxRootKeyFile = 64 * 1024;
constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::string_view kBlank = " \t\r";
constexpr std::string_view kId = "HAMSTER_ACCESS_KEY_ID";
constexpr std::string_view kSecret = "HAMSTER_SECRET_ACCESS_KEY";

std::string_view trim(std::string_view text) {
    const std::size_t begin = text.find_first_not_of(kBlank);
    if (begin == std::string_view::npos) return {};
    return text.substr(begin, text.find_last_not_of(kBlank) - begin + 1);
}

// What stands between quotes; nullopt: the line goes on behind them, or ends before.
std::optional<std::string> unquote(std::string_view text) {
    const char quote = text.front();
    std::string out;
    for (std::size_t i = 1; i < text.size(); ++i) {
        const bool is_escape = quote == '"' && text[i] == '\\' && i + 1 < text.size() &&
                               std::string_view("\"\\$`").find(text[i + 1]) != std::string::npos;
        if (is_escape) {
            out += text[++i];
        } else if (text[i] == quote) {
            const std::string_view rest = trim(text.substr(i + 1));
            if (rest.empty() || rest.front() == '#') return out;
            return std::nullopt;
        } else {
            out += text[i];
        }
    }
    return std::nullopt;
}

// systemd and shells do not agree on what follows a space without quotes, nor on a backslash.
Result<std::string> value_of(std::string_view text, std::size_t line) {
    if (text.empty()) return std::string();
    if (text.front() == '"' || text.front() == '\'') {
        auto value = unquote(text);
        if (value) return *std::move(value);
        return fail(Code::kInvalid, fmt::format("line {}: the quotes do not match", line));
    }
    if (text.find_first_of(" \t\\\"'") == std::string_view::npos) return std::string(text);
    return fail(Code::kInvalid,
                fmt::format("line {}: put the value in single quotes: it has a space, a quote or a "
                            "backslash",
                            line));
}

}  // namespace

Result<admin::RootCredentials> parse_root_keys(std::string_view text) {
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    std::map<std::string, std::string, std::less<>> values;
    for (std::size_t number = 1; !text.empty(); ++number) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        std::string_view line = trim(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
        constexpr std::string_view kExport = "export";
        if (line.starts_with(kExport) && line.find_first_of(kBlank) == kExport.size()) {
            line = trim(line.substr(kExport.size()));
        }
        const std::size_t equals = line.find('=');
        const std::string_view name = line.substr(0, equals);
        if (!name.starts_with(kId) && !name.starts_with(kSecret)) continue;
        if (equals == std::string_view::npos || name.find_first_of(kBlank) != name.npos) {
            return fail(Code::kInvalid, fmt::format("line {}: write NAME=VALUE", number));
        }
        TRY_ASSIGN(values[std::string(name)], value_of(trim(line.substr(equals + 1)), number));
    }
    admin::RootCredentials pairs{{values[std::string(kId)], values[std::string(kSecret)]}};
    admin::RootCredential second{values[std::string(kId) + "_2"],
                                 values[std::string(kSecret) + "_2"]};
    if (second != admin::RootCredential{}) pairs.push_back(std::move(second));
    TRY(admin::check_root_credentials(pairs));
    return pairs;
}

Result<admin::RootCredentials> read_root_keys(const std::string& path) {
    errno = 0;
    std::ifstream file(path, std::ios::binary);
    std::string text(kMaxRootKeyFile + 1, '\0');
    file.read(text.data(), static_cast<std::streamsize>(text.size()));
    if (!file.eof()) {
        const bool is_long = file.good();
        return fail(Code::kInvalid, fmt::format("{}: {}", path,
                                                is_long ? "it is far too long for a file of keys"
                                                        : std::strerror(errno)));
    }
    text.resize(static_cast<std::size_t>(file.gcount()));
    auto pairs = parse_root_keys(text);
    if (!pairs) return fail(std::move(pairs).error(), path);
    return pairs;
}

}  // namespace hamster::cli
