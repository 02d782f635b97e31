#include "cli/repair/installed_service.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <utility>

#include "base/assignments.h"
#include "cli/config/configure.h"
#include "cli/config/names.h"
#include "cli/disks/paths.h"
#include "runtime/real/text_file.h"

namespace hamster::cli {

namespace {

// The texts are compared first, because resolving a path may hang on a failing disk.
bool name_the_same_file(const std::string& one, const std::string& other) {
    std::error_code ignored;
    return whole_path(one) == whole_path(other) || std::filesystem::equivalent(one, other, ignored);
}

std::string unit_of_config(const std::filesystem::path& file) {
    return file.stem() == "hamster" ? "hamster" : "hamster@" + file.stem().string();
}

// Returns the words after `serve`, or nullopt if the unit does not serve with this file.
std::optional<std::vector<std::string>> serve_words(const UnitProperties& unit,
                                                    const std::string& config) {
    if (!unit.is_loaded || unit.command.size() < 2 || unit.command[1] != "serve") return {};
    const auto flag = std::ranges::find(unit.command, "-config");
    if (unit.command.end() - flag < 2 || !name_the_same_file(flag[1], config)) return {};
    return std::vector<std::string>(unit.command.begin() + 2, unit.command.end());
}

// A line that cannot be read is an error only if it is a setting. Without -disks, for example, the
// node would seem to have lost them.
Result<void> add_variables_of_file(const std::string& path, UnitVariables* variables) {
    const auto saved = runtime::real::read_raw_file(path, kMaxSettingsFile);
    if (!saved && saved.error().code == Code::kNotFound) return {};
    TRY(Result<std::string>(saved));
    TRY_ASSIGN(const auto strict, base::parse_assignments(*saved, base::Dialect::kShell));
    // Unlike a shell, systemd takes a value with blanks without quotes.
    TRY_ASSIGN(const auto lenient, base::parse_assignments(*saved, base::Dialect::kSettings));
    for (std::size_t i = 0; i < strict.size(); ++i) {
        const base::Assignment& line = strict[i].value ? strict[i] : lenient.at(i);
        if (line.value) {
            (*variables)[line.name] = *line.value;
        } else if (line.name.ends_with("_FLAGS") || find_setting(line.name) != nullptr) {
            return fail(line.value.error(), fmt::format("{}, line {}", path, line.line));
        }
    }
    return {};
}

// The settings in the operator's own variables do not reach the service, so they are hidden.
Terminal terminal_of_service(const Terminal& terminal, const UnitVariables& variables) {
    const auto lookup = [own = std::make_shared<const UnitVariables>(variables),
                         env = terminal.env](const char* name) -> const char* {
        if (const auto found = own->find(name); found != own->end()) return found->second.c_str();
        return find_setting(name) != nullptr ? nullptr : env(name);
    };
    return {terminal.out, terminal.err, lookup, {}, terminal.default_config};
}

Result<InstalledService> settings_of_service(SystemdUnit unit, const UnitVariables& variables,
                                             const std::vector<std::string>& words,
                                             const Args& typed, const Terminal& terminal) {
    const Verb& verb = typed.verb();
    TRY_ASSIGN(Args args, parse(verb, expand_unit_command(words, variables)));
    for (const Flag& flag : verb.flags) {
        const bool is_typed = typed.was_set(flag.name) && typed.source_of(flag.name).empty();
        if (!is_typed || !typed.was_given(flag.name) || flag.name == "data-dir") continue;
        TRY(args.take(flag, flag.value.empty() ? "true" : typed.at(flag.name), ""));
    }
    TRY_ASSIGN(Terminal configured,
               configure(verb, &args, terminal_of_service(terminal, variables)));
    TRY(args.check_required());
    return InstalledService{std::move(unit), std::move(args), std::move(configured)};
}

// Whether the command names its data directory, and does not just take the one of the file.
bool names_data_dir(const Args& args) {
    const std::string source = args.source_of("data-dir");
    return source.empty() || source == cli::variable_of("data-dir");
}

}  // namespace

Result<std::optional<InstalledService>> find_installed_service(const Args& args,
                                                               const Terminal& terminal) {
    // The default file is skipped for another data directory, which the unit's flags may name.
    const std::optional<std::string> skipped = skipped_file(args, terminal);
    const std::string config = skipped.value_or(args.sources->path());
    if (::geteuid() != 0 || config.empty()) return std::nullopt;
    auto unit = SystemdUnit::named(unit_of_config(config), terminal);
    if (!unit) return std::nullopt;
    auto properties = unit->properties();  // It fails where systemd does not run.
    if (!properties) return std::nullopt;
    const auto words = serve_words(*properties, config);
    if (!words) return std::nullopt;

    const std::string where = "the settings of the service " + unit->name();
    UnitVariables& variables = properties->variables;
    Result<void> read;
    for (const std::string& file : properties->variable_files) {
        if (read) read = add_variables_of_file(file, &variables);
    }
    auto service = read ? settings_of_service(std::move(*unit), variables, *words, args, terminal)
                        : std::unexpected(read.error());
    if (!service && skipped) return std::nullopt;
    if (!service) return fail(service.error(), where);
    if (names_data_dir(args) &&
        !name_the_same_file(args.at("data-dir"), service->args.at("data-dir"))) {
        return std::nullopt;
    }
    for (const auto& [name, value] : variables) {
        // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread has been started.
        (void)::setenv(name.c_str(), value.c_str(), 1);
    }
    return std::optional(std::move(*service));
}

}  // namespace hamster::cli
