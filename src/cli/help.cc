#include "cli/help.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "cli/terminal.h"

namespace hamster::cli {

namespace {

// What can follow the words of a command that are typed already: first none, then "user".
std::vector<std::pair<std::string, std::vector<std::string>>> tree(std::span<const Verb> verbs) {
    std::vector<std::pair<std::string, std::vector<std::string>>> words;
    for (const Verb& verb : verbs) {
        for (std::size_t at = 0; at < verb.path.size();) {
            const std::size_t end = std::min(verb.path.find(' ', at), verb.path.size());
            const std::string before(verb.path.substr(0, at == 0 ? 0 : at - 1));
            const std::string word(verb.path.substr(at, end - at));
            auto known = std::ranges::find(words, before, &decltype(words)::value_type::first);
            if (known == words.end()) known = words.insert(known, {before, {}});
            if (std::ranges::find(known->second, word) == known->second.end()) {
                known->second.push_back(word);
            }
            at = end + 1;
        }
    }
    words.front().second.emplace_back("help");
    return words;
}

std::string join(const std::vector<std::string>& words) {
    return fmt::format("{}", fmt::join(words, " "));
}

std::vector<std::string> dashed(const Verb& verb) {
    std::vector<std::string> flags;
    for (const Flag& flag : verb.flags) flags.push_back(fmt::format("-{}", flag.name));
    return flags;
}

std::string bash(std::span<const Verb> verbs) {
    std::string text =
        "_hamster() {\n"
        "    local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}\n"
        "    case $before in\n"
        "        -data-dir|--data-dir) COMPREPLY=($(compgen -d -- \"$word\")); return ;;\n"
        "        -config|--config|-tls-cert|-tls-key|-endpoint-ca|--tls-cert|--tls-key|"
        "--endpoint-ca)\n"
        "            COMPREPLY=($(compgen -f -- \"$word\")); return ;;\n"
        "    esac\n"
        "    local words=\n"
        "    case \"${COMP_WORDS[*]:1:$((COMP_CWORD-1))}\" in\n";
    for (auto [before, next] : tree(verbs)) {
        const auto verb = std::ranges::find(verbs, before, &Verb::path);
        if (verb != verbs.end()) next.push_back(join(dashed(*verb)));
        text += fmt::format("        '{}') words='{}' ;;\n", before, join(next));
    }
    // The first pattern that fits counts, so a verb stands behind those below it.
    std::vector<Verb> longest_first(verbs.begin(), verbs.end());
    std::ranges::sort(longest_first, std::ranges::greater(),
                      [](const Verb& verb) { return verb.path.size(); });
    for (const Verb& verb : longest_first) {
        text +=
            fmt::format("        '{0}'|'{0} '*) words='{1}' ;;\n", verb.path, join(dashed(verb)));
    }
    text +=
        "    esac\n"
        "    COMPREPLY=($(compgen -W \"$words\" -- \"$word\"))\n"
        "}\n"
        "complete -F _hamster hamster\n";
    return text;
}

// For the inside of single quotes.
std::string fish_text(std::string_view text) {
    std::string escaped;
    for (const char c : text) {
        if (c == '\'' || c == '\\') escaped += '\\';
        escaped += c;
    }
    return escaped;
}

std::string fish(std::span<const Verb> verbs) {
    std::string text = "complete -c hamster -f\n";
    for (const auto& [before, next] : tree(verbs)) {
        std::string when = "__fish_use_subcommand";
        if (!before.empty()) {
            when = fmt::format("not __fish_seen_subcommand_from {}", join(next));
            for (std::size_t at = 0; at < before.size();) {
                const std::size_t end = std::min(before.find(' ', at), before.size());
                when += "; and __fish_seen_subcommand_from " + before.substr(at, end - at);
                at = end + 1;
            }
            // `key` is a command, and follows `kms`.
            for (const auto& [other, ignored] : tree(verbs)) {
                const bool is_group = !other.empty() && other.find(' ') == std::string::npos;
                if (is_group && !fmt::format(" {} ", before).contains(fmt::format(" {} ", other))) {
                    when += "; and not __fish_seen_subcommand_from " + other;
                }
            }
        }
        text += fmt::format("complete -c hamster -n '{}' -a '{}'\n", when, join(next));
    }
    for (const Verb& verb : verbs) {
        const std::string first(verb.path.substr(0, verb.path.find(' ')));
        for (const Flag& flag : verb.flags) {
            text += fmt::format(
                "complete -c hamster -n '__fish_seen_subcommand_from {}' -o {} -d '{}'{}\n", first,
                flag.name, fish_text(flag.help), flag.value.empty() ? "" : " -r -F");
        }
    }
    return text;
}

}  // namespace

std::string overview(std::span<const Verb> verbs) {
    std::string text =
        "Hamster: a durable, S3-compatible object store in one binary.\n\n"
        "Quick start:\n"
        "  export HAMSTER_ACCESS_KEY_ID=hamster\n"
        "  export HAMSTER_SECRET_ACCESS_KEY=keep-this-one-secret\n"
        "  hamster init -data-dir ./data\n"
        "  hamster serve -data-dir ./data\n\n"
        "Commands:\n";
    for (const Verb& verb : verbs) {
        const std::string left = fmt::format("{} {}", verb.path, verb.operands);
        text += fmt::format("  {:<26} {}\n", left, verb.summary);
    }
    text +=
        fmt::format("  {:<26} {}\n\n", "help [COMMAND]", "Show this, or the flags of a command");
    text +=
        "Flags may be written -flag value, -flag=value, --flag value or --flag=value.\n\n"
        "Environment:\n"
        "  HAMSTER_ACCESS_KEY_ID, HAMSTER_SECRET_ACCESS_KEY   the key pair of root, for serve;\n"
        "                                                     yours, for -endpoint\n"
        "  HAMSTER_DATA_DIR, HAMSTER_CONFIG                   in place of -data-dir, -config\n"
        "  HAMSTER_FOO_BAR                                    in place of -foo-bar of serve\n"
        "  HAMSTER_ENDPOINT, HAMSTER_ENDPOINT_CA              in place of -endpoint, -endpoint-ca\n"
        "  HAMSTER_LOG_FORMAT=json                            log in JSON\n\n";
    text += fmt::format(
        "Exit codes: {} done, {} failed, {} wrong command line or environment, {} the node is not "
        "running.\n",
        kExitOk, kExitFailed, kExitUsage, kExitNotRunning);
    return text;
}

std::string flag_usage(const Flag& flag) {
    return fmt::format("-{}{}{}", flag.name, flag.value.empty() ? "" : " ", flag.value);
}

std::string flag_meaning(const Flag& flag) {
    std::string note;
    if (flag.required) note = " (required)";
    if (flag.needs_socket) note = " (only with -data-dir)";
    if (flag.is_flag_only) note = " (only as a flag)";
    if (!flag.fallback.empty()) note = fmt::format(" (default {})", flag.fallback);
    return fmt::format("{}{}", flag.help, note);
}

std::string help_of(const Verb& verb) {
    std::string text = fmt::format("{}\n\nUsage: {}\n", verb.summary, usage_line(verb));
    if (!verb.flags.empty()) text += "\nFlags:\n";
    for (const Flag& flag : verb.flags) {
        text += fmt::format("  {:<20} {}\n", flag_usage(flag), flag_meaning(flag));
    }
    if (!verb.lesson.empty()) text += fmt::format("\n{}", verb.lesson);
    return text;
}

std::optional<std::string> completion(std::span<const Verb> verbs, std::string_view shell) {
    if (shell == "bash") return bash(verbs);
    if (shell == "zsh") return "autoload -U +X bashcompinit && bashcompinit\n" + bash(verbs);
    if (shell == "fish") return fish(verbs);
    return std::nullopt;
}

}  // namespace hamster::cli
