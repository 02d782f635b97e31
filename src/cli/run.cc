#include "cli/run.h"

#include <fmt/format.h>
#include <unistd.h>

#include <iostream>
#include <span>
#include <utility>

#include "cli/config/configure.h"
#include "cli/config/names.h"
#include "cli/help.h"
#include "cli/remote/endpoint.h"
#include "cli/remote/guarded_output.h"
#include "cli/text/shown_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace {

int usage_error(Terminal& terminal, const Error& error, std::string_view help) {
    terminal.err << fmt::format("hamster: {}\nSee `{}`.\n", error.context, help);
    return kExitUsage;
}

bool asks_for_help(std::span<const std::string> words) {
    for (const std::string& word : words) {
        if (word == "--") return false;
        if (word == "-h" || word == "-help" || word == "--help") return true;
    }
    return false;
}

// With the verbs below it, if it has some.
std::string whole_help_of(const Verb& verb) {
    std::string below;
    for (const Verb& other : verbs()) {
        if (!other.path.starts_with(fmt::format("{} ", verb.path))) continue;
        below += fmt::format("  hamster {:<20} {}\n", other.path, other.summary);
    }
    return help_of(verb) + (below.empty() ? "" : "\nSee also:\n" + below);
}

int help(std::span<const std::string> words, Terminal& terminal) {
    if (words.empty() || words[0] == "help") {
        terminal.out << overview(verbs());
        return kExitOk;
    }
    const auto match = find_verb(verbs(), words);
    if (match) {
        terminal.out << whole_help_of(*match->verb);
        return kExitOk;
    }
    // Of a group such as `user`: every verb in it.
    bool is_group = false;
    const std::string group = fmt::format("{} ", fmt::join(words, " "));
    for (const Verb& verb : verbs()) {
        if (verb.path.starts_with(group)) {
            terminal.out << (is_group ? "\n" : "") << help_of(verb);
            is_group = true;
        }
    }
    return is_group ? kExitOk : usage_error(terminal, match.error(), "hamster help");
}

// `server` has only the flags of MinIO, while our messages name those of `serve`.
Error with_advice_for_server(Error error, const Terminal& terminal) {
    if (error.context == "DIR... is missing") {
        const bool has_volumes = Sources(terminal.env).in_variable("MINIO_VOLUMES").has_value();
        error.context += has_volumes ? ". MINIO_VOLUMES is not read" : "";
        error.context += ": name the directory, as in `hamster server /data`";
        return error;
    }
    for (const SettingName& setting : setting_names()) {
        if (setting.flag == nullptr) continue;
        const std::string refusal =
            fmt::format("`hamster server` has no flag -{}", setting.flag->name);
        if (error.context != refusal && !error.context.starts_with(refusal + ":")) continue;
        error.context =
            setting.flag->is_flag_only
                ? refusal + ": use `hamster serve`"
                : fmt::format("{}: set {}={}", refusal, setting.variable,
                              setting.flag->value.empty() ? "true" : setting.flag->value);
        break;
    }
    return error;
}

// Adds the settings, and the node to ask if the verb has a choice.
Result<Terminal> complete(const Verb& verb, Args& args, const Terminal& terminal) {
    if (find_flag(verb, kConfig.name) == nullptr) return terminal;
    TRY_ASSIGN(Terminal configured, configure(verb, &args, terminal));
    TRY(args.check_required());
    if (find_flag(verb, kEndpoint.name) == nullptr) return configured;
    for (const Flag& flag : verb.flags) {
        if (!flag.needs_socket || !args.was_given(flag.name) || args.was_given("data-dir"))
            continue;
        return fail(Code::kInvalid,
                    fmt::format("-{} gives data up, so it does not work with -endpoint: run the "
                                "command on a node's machine, with -data-dir DIR",
                                flag.name));
    }
    TRY_ASSIGN(args.endpoint, endpoint_in(args, terminal));
    return configured;
}

int run_remotely(const Verb& verb, const Args& args, const Terminal& terminal) {
    GuardedOutput out(&terminal.out);
    GuardedOutput err(&terminal.err);
    // Programs must get every key as it is.
    const bool is_for_programs = args.was_given("json") || args.was_given("csv");
    Terminal guarded{is_for_programs ? terminal.out : out, err, terminal.env};
    return verb.run(args, guarded);
}

int run_here_or_remotely(const Verb& verb, const Args& args, Terminal& terminal) {
    return args.endpoint == nullptr ? verb.run(args, terminal) : run_remotely(verb, args, terminal);
}

// Files and pipes get JSON and CSV as they are. A terminal would act on what is in the keys.
int run_with_safe_output(const Verb& verb, const Args& args, Terminal& terminal) {
    const bool is_for_programs = args.was_given("json") || args.was_given("csv");
    const bool is_seen = &terminal.out == &std::cout && ::isatty(STDOUT_FILENO) == 1;
    if (!is_for_programs || !is_seen || verb.role == Role::kNode) {
        return run_here_or_remotely(verb, args, terminal);
    }
    GuardedOutput out(&terminal.out, args.was_given("csv") ? csv_for_terminal : json_for_terminal);
    Terminal guarded{out,
                     terminal.err,
                     terminal.env,
                     terminal.variables,
                     terminal.default_config,
                     terminal.origins};
    return run_here_or_remotely(verb, args, guarded);
}

}  // namespace

int run(const std::vector<std::string>& words, Terminal& terminal) {
    const std::span<const std::string> all(words);
    if (words.empty()) {
        terminal.err << overview(verbs());
        return kExitUsage;
    }
    if (words[0] == "help" || words[0] == "-h" || words[0] == "-help" || words[0] == "--help") {
        return help(all.subspan(1), terminal);
    }
    if (words[0] == "-version" || words[0] == "--version") {
        return run({"version"}, terminal);
    }
    // Compose files for MinIO's image may name its program.
    if (words.size() > 1 && words[0] == "minio" && words[1] == "server") {
        return run({words.begin() + 1, words.end()}, terminal);
    }
    const auto match = find_verb(verbs(), all);
    if (!match) return usage_error(terminal, match.error(), "hamster help");
    const auto rest = all.subspan(match->words);
    if (asks_for_help(rest)) {
        terminal.out << whole_help_of(*match->verb);
        return kExitOk;
    }
    const Verb& verb = *match->verb;
    auto args = parse(verb, rest);
    if (!args && verb.path == "server") {
        args = std::unexpected(with_advice_for_server(std::move(args).error(), terminal));
    }
    auto configured = args ? complete(verb, *args, terminal) : std::unexpected(args.error());
    if (!configured) {
        const int code =
            usage_error(terminal, configured.error(), fmt::format("hamster help {}", verb.path));
        return verb.role == Role::kProbe ? kExitFailed : code;
    }
    return run_with_safe_output(verb, *args, *configured);
}

}  // namespace hamster::cli
