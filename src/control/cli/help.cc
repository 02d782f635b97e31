#include "cli/help.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "cli/terminal.h"

namespace hamster::cli {

namespace {

constexpr std::size_t kHelpColumns = 80;
constexpr std::size_t kSubjectIndent = 15;
constexpr std::size_t kMeaningIndent = 26;

constexpr std::string_view kWhichNode =
    "Name the node with -data-dir DIR, unless it is the installed service. Most\n"
    "commands also work from another machine, with -endpoint URL.\n";

// A term, and beside it its meaning in as many lines as that needs.
std::string help_row(std::string_view term, std::string_view meaning, std::size_t indent) {
    std::string text;
    std::string line = fmt::format("  {:<{}} ", term, indent - 4);
    for (const std::string_view word : split_words(meaning)) {
        const bool is_term_long = text.empty() && term.size() > indent - 4;
        if (is_term_long || line.size() + 1 + word.size() > kHelpColumns) {
            text += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
            line.assign(indent - 1, ' ');
        }
        line += fmt::format(" {}", word);
    }
    return text + line + "\n";
}

// The first words of its subcommands, as many as fit in a line.
std::string first_words_of(const Subject& subject) {
    constexpr std::string_view kMore = ", ...";
    std::vector<std::string_view> words;
    std::size_t end = kSubjectIndent;
    for (const Verb* verb : verbs_of(subject)) {
        const std::string_view word = split_words(verb->path).front();
        if (std::ranges::find(words, word) != words.end()) continue;
        end += word.size() + 2;
        if (end + kMore.size() > kHelpColumns) {
            return fmt::format("{}{}", fmt::join(words, ", "), kMore);
        }
        words.push_back(word);
    }
    return fmt::format("{}", fmt::join(words, ", "));
}

struct HomeOfVerb {
    std::string_view subject;
    std::string_view example;
};

HomeOfVerb home_of(const Verb& verb) {
    for (const Subject& subject : subjects()) {
        for (const Example& example : subject.examples) {
            if (!example.purpose.empty() || !example.line.starts_with(verb.path)) continue;
            if (verb_of(example).path == verb.path) return {subject.name, example.line};
        }
    }
    return {};
}

}  // namespace

std::string overview() {
    std::string text =
        "Hamster: a durable, S3-compatible object store in one binary.\n\nEvery day:\n";
    std::string_view group;
    for (const Verb* verb : verbs_of(subjects().front())) {
        const std::string_view first_word = split_words(verb->path).front();
        if (std::exchange(group, first_word) == first_word) continue;
        text += help_row(verb->path, verb->summary, kSubjectIndent);
    }
    text += "\nSubjects. `hamster help SUBJECT` shows the commands, with examples:\n";
    for (const Subject& subject : subjects().subspan(1)) {
        text += help_row(subject.name, subject.title, kSubjectIndent);
        const std::string words = first_words_of(subject);
        if (!subject.has_verbs_in_overview || words == subject.name) continue;
        text += help_row("", words, kSubjectIndent + 2);
    }
    return text +
           "\nQuick start:\n"
           "  HAMSTER_ACCESS_KEY_ID=admin HAMSTER_SECRET_ACCESS_KEY=keep-this-one-secret \\\n"
           "    hamster serve -init -data-dir ./data\n"
           "  hamster bucket create backups -user app -data-dir ./data  # second terminal\n"
           "`hamster help COMMAND` shows its flags. `hamster help -all` lists everything.\n";
}

std::string help_of_all() {
    std::string text;
    // One line for each, so that grep finds it.
    const auto add = [&text](std::string_view path, std::string_view operands,
                             std::string_view summary) {
        text += fmt::format("  {:<32}  {}\n", fmt::format("{} {}", path, operands), summary);
    };
    for (const Subject& subject : subjects()) {
        text += fmt::format("{}{}: {}\n", text.empty() ? "" : "\n", subject.name, subject.title);
        for (const Verb* verb : verbs_of(subject)) add(verb->path, verb->operands, verb->summary);
    }
    add("help", "[SUBJECT | COMMAND]", "Show examples, or the flags of a command");
    return fmt::format(
        "{}\n{}Flags may be written -flag value, -flag=value, --flag value or --flag=value.\n\n"
        "Environment:\n"
        "  HAMSTER_ACCESS_KEY_ID,            the key pair of root, for serve;\n"
        "  HAMSTER_SECRET_ACCESS_KEY         yours, for -endpoint\n"
        "  HAMSTER_DATA_DIR, HAMSTER_CONFIG  in place of -data-dir, -config\n"
        "  HAMSTER_FOO_BAR                   in place of -foo-bar of serve\n"
        "  HAMSTER_ENDPOINT                  in place of -endpoint\n"
        "  HAMSTER_ENDPOINT_CA               in place of -endpoint-ca\n"
        "  HAMSTER_LOG_FORMAT=json           log in JSON\n\n"
        "Exit codes: {} done, {} failed, {} wrong command line or environment,\n"
        "{} the node is not running.\n",
        text, kWhichNode, kExitOk, kExitFailed, kExitUsage, kExitNotRunning);
}

std::string help_of(const Subject& subject) {
    std::string text = fmt::format("{}: {}\n\n", subject.name, subject.title);
    if (!subject.long_help.empty()) text += fmt::format("{}\n", subject.long_help);
    bool asks_a_node = false;
    for (const Example& example : subject.examples) {
        const Verb& verb = verb_of(example);
        asks_a_node = asks_a_node || find_flag(verb, "data-dir") != nullptr;
        text += fmt::format("{}:\n    hamster {}\n",
                            example.purpose.empty() ? verb.summary : example.purpose, example.line);
    }
    return fmt::format("{}\n{}`hamster help COMMAND` shows all flags of a command.\n", text,
                       asks_a_node ? kWhichNode : "");
}

std::string help_of(const Verb& verb) {
    std::string text = fmt::format("{}\n\nUsage: {}\n", verb.summary, usage_line(verb));
    if (!verb.flags.empty()) text += "\nFlags:\n";
    for (const Flag& flag : verb.flags) {
        if (!flag.heading.empty()) text += fmt::format("\n{}:\n", flag.heading);
        text += help_row(flag_usage(flag), flag_meaning(flag), kMeaningIndent);
    }
    if (const std::string long_help = long_help_of(verb); !long_help.empty())
        text += "\n" + long_help;
    return text;
}

std::string more_about(const Verb& verb) {
    const Subject* const same = find_subject(verb.path);
    if (same != nullptr) return "\nSee also the subject " + help_of(*same);
    return fmt::format("\nSee also `hamster help {}`.\n", home_of(verb).subject);
}

std::string long_help_of(const Verb& verb) {
    const std::string_view example = home_of(verb).example;
    if (example == verb.path || verb.long_help.contains(fmt::format("hamster {} ", verb.path))) {
        return std::string(verb.long_help);
    }
    return fmt::format("{}{}Example:\n  hamster {}\n", verb.long_help,
                       verb.long_help.empty() ? "" : "\n", example);
}

std::string flag_usage(const Flag& flag) {
    return fmt::format("-{}{}{}", flag.name, flag.value.empty() ? "" : " ", flag.value);
}

std::string flag_meaning(const Flag& flag) {
    std::string note;
    if (flag.required) note = " (required)";
    if (flag.needs_socket) note = " (only with -data-dir)";
    if (flag.is_flag_only) note = " (only as a flag)";
    if (!flag.default_value.empty()) note = fmt::format(" (default {})", flag.default_value);
    return fmt::format("{}{}", flag.help, note);
}

}  // namespace hamster::cli
