#include "cli/repair/systemd_unit.h"

#include <unistd.h>

#include <ranges>

#include "runtime/real/program.h"

namespace hamster::cli {

namespace {

// Splits at blanks outside of quotes, and removes the quotes and backslashes.
std::vector<std::string> unit_words(std::string_view text) {
    std::vector<std::string> words;
    bool is_in_word = false;
    char quote = '\0';
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (quote == '\0' && (c == ' ' || c == '\t')) {
            is_in_word = false;
            continue;
        }
        if (!std::exchange(is_in_word, true)) words.emplace_back();
        if (c == '\\' && i + 1 < text.size()) {
            words.back() += text[++i];
        } else if (c == quote) {
            quote = '\0';
        } else if (quote == '\0' && (c == '"' || c == '\'')) {
            quote = c;
        } else {
            words.back() += c;
        }
    }
    return words;
}

// The value looks like: { path=/usr/bin/hamster ; argv[]=/usr/bin/hamster serve ; ... }
std::vector<std::string> command_in_exec_start(std::string_view value) {
    constexpr std::string_view kBegin = "argv[]=";
    const std::size_t begin = value.find(kBegin);
    if (begin == std::string_view::npos) return {};
    value.remove_prefix(begin + kBegin.size());
    return unit_words(value.substr(0, value.find(" ; ")));
}

UnitProperties::State unit_state(std::string_view active, std::string_view sub,
                                 std::string_view job) {
    if (sub.starts_with("auto-restart")) return UnitProperties::State::kRestarting;
    const bool has_job = !job.empty() && job != "0";
    const bool is_down = active == "inactive" || active == "failed" || active.empty();
    return is_down && !has_job ? UnitProperties::State::kStopped : UnitProperties::State::kRunning;
}

}  // namespace

UnitProperties parse_unit_properties(std::string_view shown) {
    UnitProperties unit;
    std::map<std::string_view, std::string_view> values;
    for (const auto piece : std::views::split(shown, '\n')) {
        const std::string_view line(piece);
        const std::size_t equals = line.find('=');
        if (equals == std::string_view::npos) continue;
        const std::string_view name = line.substr(0, equals);
        const std::string_view value = line.substr(equals + 1);
        values[name] = value;
        if (name == "EnvironmentFiles" && !value.empty()) {
            unit.variable_files.emplace_back(value.substr(0, value.rfind(" (ignore_errors=")));
        }
    }
    unit.is_loaded = values["LoadState"] == "loaded";
    unit.state = unit_state(values["ActiveState"], values["SubState"], values["Job"]);
    unit.status = values["StatusText"];
    unit.user = values["User"];
    unit.command = command_in_exec_start(values["ExecStart"]);
    for (const std::string& word : unit_words(values["Environment"])) {
        const std::size_t equals = word.find('=');
        if (equals == std::string::npos) continue;
        unit.variables[word.substr(0, equals)] = word.substr(equals + 1);
    }
    return unit;
}

std::vector<std::string> expand_unit_command(const std::vector<std::string>& command,
                                             const UnitVariables& variables) {
    const auto value_of = [&variables](std::string_view name) {
        const auto found = variables.find(name);
        return found == variables.end() ? std::string() : found->second;
    };
    std::vector<std::string> words;
    for (std::string word : command) {
        if (word.starts_with('$') && !word.starts_with("${")) {
            for (std::string& part : unit_words(value_of(word.substr(1)))) {
                words.push_back(std::move(part));
            }
            continue;
        }
        for (std::size_t at = word.find("${"); at != std::string::npos; at = word.find("${", at)) {
            const std::size_t end = word.find('}', at);
            if (end == std::string::npos) break;
            const std::string value = value_of(word.substr(at + 2, end - at - 2));
            word.replace(at, end + 1 - at, value);
            at += value.size();
        }
        words.push_back(std::move(word));
    }
    return words;
}

std::optional<SystemdUnit> SystemdUnit::named(std::string name, const Terminal& terminal) {
    const char* const path = terminal.env("PATH");
    const std::string_view folders = path == nullptr ? "/usr/bin:/bin" : path;
    for (const auto folder : std::views::split(folders, ':')) {
        std::string program = std::string(folder.begin(), folder.end()) + "/systemctl";
        // Root must not run a program from whatever the working directory is.
        if (folder.empty() || !program.starts_with('/')) continue;
        if (::access(program.c_str(), X_OK) != 0) continue;
        return SystemdUnit(std::move(program), std::move(name));
    }
    return std::nullopt;
}

Result<UnitProperties> SystemdUnit::properties() const {
    const std::string wanted =
        "--property=LoadState,ActiveState,SubState,Job,StatusText,User,ExecStart,Environment,"
        "EnvironmentFiles";
    TRY_ASSIGN(const std::string shown,
               runtime::real::run_program({systemctl_, "show", wanted, name_}, ""));
    return parse_unit_properties(shown);
}

Result<void> SystemdUnit::stop() const {
    // This is well beyond the unit's TimeoutStopSec, after which systemd kills the node.
    const runtime::real::ProgramLimits limits{.time = std::chrono::minutes(5)};
    TRY(runtime::real::run_program({systemctl_, "stop", name_}, "", limits));
    return {};
}

Result<void> SystemdUnit::start() const {
    // After many failed starts, systemd would refuse this one for its rate limit. The reset
    // fails for a unit that systemd has unloaded, which needs none.
    [[maybe_unused]] const auto reset =
        runtime::real::run_program({systemctl_, "reset-failed", name_}, "");
    TRY(runtime::real::run_program({systemctl_, "start", "--no-block", name_}, ""));
    return {};
}

}  // namespace hamster::cli
