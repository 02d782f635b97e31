#include "cli/config/configure.h"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <memory>
#include <utility>

#include "base/ascii_case.h"
#include "base/text.h"
#include "cli/config/names.h"

namespace hamster::cli {

namespace {

namespace fs = std::filesystem;

const std::string kDataDirVariable = "HAMSTER_DATA_DIR";

// Without links, dots and a slash at the end, as far as this user can see.
fs::path real_path(const fs::path& path) {
    std::error_code error;
    const fs::path whole = fs::absolute(path, error);
    const fs::path real = fs::weakly_canonical(whole, error);
    return ((error ? whole : real) / "").lexically_normal();
}

constexpr const char* kServiceDataDir = "/var/lib/hamster";

bool has_default_file(const Terminal& terminal) {
    std::error_code ignored;
    return !terminal.default_config.empty() && fs::exists(terminal.default_config, ignored);
}

// The value of a flag, else that of its variable.
std::optional<FoundSetting> named_by_command(const Args& args, std::string_view flag,
                                             const Sources& sources) {
    if (!args.was_given(flag)) return sources.in_variable(variable_of(flag));
    return FoundSetting{args.at(flag), fmt::format("-{}", flag), {}};
}

// "none" means no file. So does "NONE" or another spelling, unless a file has that name.
bool names_no_file(const std::string& value) {
    std::error_code ignored;
    return value == "none" || (base::lower_case(value) == "none" && !fs::exists(value, ignored));
}

Result<Sources> sources_of(const Args& args, const Terminal& terminal) {
    const Sources variables(terminal.env);
    Sources sources = variables;
    if (const auto file = named_by_command(args, "config", variables)) {
        if (names_no_file(file->value)) return variables;
        sources.read(file->value);
        const bool is_absent = !sources.fault() && sources.fault().error().code == Code::kNotFound;
        if (is_absent) return fail(sources.fault().error(), file->source());
        return sources;
    }
    if (!has_default_file(terminal)) return variables;
    sources.read(terminal.default_config);
    const auto own = named_by_command(args, "data-dir", variables);
    // The default file applies only to its own data directory. If it names none, that is the one of
    // HAMSTER_DATA_DIR, as in a container image, or else the one of the service.
    auto of_file = sources.in_file(kDataDirVariable);
    if (!of_file) of_file = variables.in_variable(kDataDirVariable);
    const std::string usual = of_file ? of_file->value : kServiceDataDir;
    // The strings are compared first, because resolving a path may hang on a failing disk.
    const bool is_other = own && own->value != usual && real_path(own->value) != real_path(usual);
    return is_other ? variables : sources;
}

// The files of the services `hamster` and `hamster@NAME` need not say where their data is.
std::optional<FoundSetting> data_dir_of_service(const Sources& sources, const Terminal& terminal) {
    const fs::path file = sources.path();
    if (file.extension() != ".conf" || terminal.default_config.empty()) return std::nullopt;
    std::error_code ignored;
    const fs::path usual = terminal.default_config;
    if (real_path(fs::absolute(file, ignored).parent_path()) != real_path(usual.parent_path())) {
        return std::nullopt;
    }
    const std::string name = file.filename() == usual.filename() ? "" : "-" + file.stem().string();
    return FoundSetting{kServiceDataDir + name, kDataDirVariable, "the name of " + sources.path()};
}

// Reads a secret from its variable or its file, and trims it. An empty file is an error.
Result<std::optional<FoundSetting>> whole_secret(const Sources& sources,
                                                 const std::string& variable) {
    TRY_ASSIGN(std::optional<FoundSetting> found, sources.read_secret(variable));
    if (!found) return found;
    found->value = std::string(base::trim_whitespace(found->value));
    if (!found->value.empty()) return found;
    return fail(Code::kInvalid, found->source() + ": the file that it names is empty");
}

Result<void> take_setting(const SettingName& setting, Args* args, Terminal* terminal) {
    const Flag& flag = *setting.flag;
    std::optional<FoundSetting> found = args->sources->find(setting.variable);
    if (flag.is_flag_only && found) return fail(only_as_flag(flag), found->source());
    if (args->was_set(flag.name)) return {};
    // -s3 on the command line wins over no-s3 elsewhere.
    const std::string_view opposite = flag.name.starts_with("no-") ? flag.name.substr(3) : "";
    if (args->was_set(opposite) && args->source_of(opposite).empty()) return {};
    if (setting.holds == ValueKind::kSecret) {
        TRY_ASSIGN(found, whole_secret(*args->sources, setting.variable));
    }
    if (!found) return {};
    const auto taken = args->take(flag, found->value, found->source());
    if (!taken) return fail(taken.error(), found->source());
    const bool is_shown = setting.holds == ValueKind::kText || setting.holds == ValueKind::kPath;
    terminal->origins.push_back(
        {fmt::format("-{}", flag.name), is_shown ? found->value : "", found->source()});
    return {};
}

// Settings without a flag are read as variables by whoever needs them. The access keys of root, the
// superuser, are not among them: root_keys.h.
Result<void> take_variables(const Sources& sources, Terminal* terminal) {
    auto values = std::make_shared<std::map<std::string, std::string, std::less<>>>();
    const auto add = [&](const std::string& variable, const std::optional<FoundSetting>& found) {
        if (!found) return;
        (*values)[variable] = found->value;
        if (found->source() == variable) return;
        terminal->origins.push_back({variable, "", found->source()});
    };
    for (const SettingName& setting : setting_names()) {
        if (setting.flag != nullptr || setting.variable.ends_with(kFileSuffix)) continue;
        if (setting.holds != ValueKind::kSecret)
            add(setting.variable, sources.find(setting.variable));
    }
    // The file of a token of Vault is read at each request, so it is passed on as a name.
    for (const char* token : {"VAULT_TOKEN", "OLD_VAULT_TOKEN"}) {
        if (const auto found = sources.find_secret(token)) add(found->variable, found);
    }
    TRY_ASSIGN(const auto secret, whole_secret(sources, "HAMSTER_JOIN_SECRET"));
    add("HAMSTER_JOIN_SECRET", secret);
    terminal->env = [values, env = terminal->env](const char* name) {
        const auto found = values->find(name);
        return found == values->end() ? env(name) : found->second.c_str();
    };
    return {};
}

// A switch that was turned off stays off.
Result<void> take_switches_of_development(const Verb& verb, Args* args) {
    if (!args->was_given("development")) return {};
    const std::string source = args->source_of("development");
    for (const char* name : {"allow-weak-keys", "same-device", "console-allow-http"}) {
        const Flag* const flag = find_flag(verb, name);
        if (flag == nullptr || args->was_set(name)) continue;
        TRY(args->take(*flag, "true", source.empty() ? "-development" : source));
    }
    return {};
}

// Whether the command works on a node of this machine, and does not say on which.
Result<bool> lacks_data_dir(const Verb& verb, const Args& args, const Terminal& terminal) {
    if (args.was_given("endpoint") && args.was_given("config")) {
        return fail(Code::kInvalid, "-config and -endpoint both name a node: say one of them");
    }
    if (args.was_given("data-dir") || args.was_given("endpoint")) return false;
    if (args.was_given("config") || !Sources(terminal.env).in_variable("HAMSTER_ENDPOINT")) {
        return true;
    }
    if (find_flag(verb, "endpoint") != nullptr) return false;
    // HAMSTER_ENDPOINT may name another cluster, and an operator who has just looked at that one
    // must not change this machine's node by mistake.
    return fail(Code::kInvalid,
                fmt::format("-data-dir is missing. HAMSTER_ENDPOINT is set, but `hamster {}` runs "
                            "on the node's machine: say -data-dir DIR",
                            verb.path));
}

}  // namespace

Result<Terminal> configure(const Verb& verb, Args* args, const Terminal& terminal) {
    Terminal configured = terminal;
    // A subcommand of Role::kNode takes all settings. One of Role::kPlain takes only its disks.
    const bool is_remote = find_flag(verb, "endpoint") != nullptr && !args->was_given("data-dir");
    const bool opens_disks = find_flag(verb, "disks") != nullptr && !is_remote;
    if (verb.role == Role::kPlain) {
        TRY_ASSIGN(const bool lacks, lacks_data_dir(verb, *args, terminal));
        if (!lacks && !opens_disks) {
            args->sources = std::make_shared<const Sources>(terminal.env);
            return configured;
        }
    }
    if (verb.role == Role::kRepair) {
        TRY(lacks_data_dir(verb, *args, terminal));
    }
    TRY_ASSIGN(Sources loaded, sources_of(*args, terminal));
    args->sources = std::make_shared<const Sources>(std::move(loaded));
    const Sources& sources = *args->sources;
    if (verb.role == Role::kNode || verb.role == Role::kRepair) {
        TRY(Result<void>(sources.fault()));
        TRY(take_variables(sources, &configured));
    }
    for (const SettingName& setting : setting_names()) {
        if (setting.flag == nullptr || find_flag(verb, setting.flag->name) == nullptr) continue;
        const bool names_disk = setting.variable == kDataDirVariable ||
                                setting.flag->name == "disks" || setting.flag->name == "fast-dir";
        if (verb.role == Role::kPlain && !names_disk) continue;
        TRY(take_setting(setting, args, &configured));
    }
    TRY(take_switches_of_development(verb, args));
    if (args->was_given("data-dir")) return configured;
    // An error in the file is ignored once the data directory is known, so that an operator can
    // still reach a running node. Here the faulty line may be the one that names the directory.
    TRY(Result<void>(sources.fault()));
    if (const auto usual = data_dir_of_service(sources, terminal)) {
        TRY(args->take(*find_flag(verb, "data-dir"), usual->value, usual->source()));
        configured.origins.push_back({"-data-dir", usual->value, usual->source()});
    }
    return configured;
}

std::optional<std::string> skipped_file(const Args& args, const Terminal& terminal) {
    if (!args.sources->path().empty() || named_by_command(args, "config", *args.sources) ||
        !has_default_file(terminal)) {
        return std::nullopt;
    }
    return terminal.default_config;
}

}  // namespace hamster::cli
