// The table-driven parser of the `hamster` command line. Each subcommand, such as `user create`, is
// one `Verb`. Dispatch, help, shell completion and the reference are all generated from these rows
// (verbs.h has the table).
//
// `-flag value`, `-flag=value`, `--flag value` and `--flag=value` mean the same. Flags and operands
// may be mixed, and everything after a bare `--` is an operand. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cli/exit.h"

namespace hamster::cli {

struct Flag {
    std::string_view name;   // without dashes
    std::string_view value;  // placeholder in the help; empty: a switch without a value
    std::string_view help;
    std::string_view default_value;  // used when not given; empty: none
    bool required = false;
    bool needs_socket = false;       // refused with -endpoint
    bool is_flag_only = false;       // can lose data: never from a variable or the file
    bool repeats = false;            // may be given several times; commas then join its values
    std::string_view choices = {};   // known values, which match in any case
    std::string_view heading = {};   // in the help, above this flag and those after it
    std::string_view field = {};     // see sets()
    std::string_view excludes = {};  // see excluding()
    std::string_view needs = {};     // see needing()
    std::string_view refusal = {};   // the error if `excludes` or `needs` is violated
    bool is_secret = false;          // its value is never shown; that of a TOKEN is not either
};

constexpr Flag with_choices(std::string_view choices, Flag flag) {
    flag.choices = choices;
    return flag;
}

// The value of the flag goes unchanged into this field of the request (plain_verb.h).
constexpr Flag sets(std::string_view field, Flag flag) {
    flag.field = field;
    return flag;
}

// The flag is refused together with any of `others`, which are names separated by spaces.
constexpr Flag excluding(std::string_view others, std::string_view refusal, Flag flag) {
    flag.excludes = others;
    flag.refusal = refusal;
    return flag;
}

// The flag is refused without the flag `other`.
constexpr Flag needing(std::string_view other, std::string_view refusal, Flag flag) {
    flag.needs = other;
    flag.refusal = refusal;
    return flag;
}

class Args;
struct Endpoint;
class Sources;
using Run = Exit (*)(const Args& args, Terminal& terminal);

// What a subcommand does: a function of its own, or plain() of plain_verb.h.
struct Action {
    constexpr Action(Run its_run, std::string_view its_operand_fields = {})
        : run(its_run), operand_fields(its_operand_fields) {}

    Run run;
    // The field of the request that each operand goes into, separated by spaces.
    std::string_view operand_fields;
};

// Which settings a subcommand takes from environment variables and the configuration file
// (config/configure.h).
enum class Role : std::uint8_t {
    kPlain,  // the data directory
    kNode,   // all flags that `serve` has too. Any mistake in the file is refused
    // The same settings, but it is a person's command: its output is escaped on a terminal, and
    // like kPlain it does not take this machine's node while HAMSTER_ENDPOINT names another.
    kRepair,
    kProbe,  // a health probe: like kNode, but ignores unrelated mistakes; exits with 0 or 1
};

// One subcommand.
struct Verb {
    std::string_view path;  // "init", "user create". If others begin with it, it has no operands
    std::string_view operands;  // "NAME", space separated. "DIR...": or more. "[NAME]": or none
    std::string_view summary;   // one line
    std::span<const Flag> flags;
    Action action;
    std::string_view long_help = {};  // the long help, shown below the flags
    Role role = Role::kPlain;
};

// The parsed flags and operands of one invocation.
class Args {
  public:
    // Returns the value, or else the flag's default, or nullopt if there is neither.
    [[nodiscard]] std::optional<std::string> value(std::string_view flag) const;
    // Returns the value of a flag that is required or has a default.
    [[nodiscard]] std::string at(std::string_view flag) const;
    [[nodiscard]] bool is_on(std::string_view flag) const;  // switches
    [[nodiscard]] bool was_given(std::string_view flag) const { return given_.contains(flag); }
    [[nodiscard]] const std::vector<std::string>& operands() const { return operands_; }

    // Like was_given(), but also true for a switch that was explicitly turned off.
    [[nodiscard]] bool was_set(std::string_view flag) const { return said_.contains(flag); }
    // Returns where a flag's value came from: a variable, or the file and its line. Empty if it
    // came from the command line or is not set.
    [[nodiscard]] std::string source_of(std::string_view flag) const;
    // Sets a flag. The value of a switch must be true, false or a synonym; otherwise returns
    // kInvalid.
    Result<void> take(const Flag& flag, std::string value, std::string source);
    // Fails with kInvalid if a required flag is missing.
    [[nodiscard]] Result<void> check_required() const;
    // Fails with kInvalid if a flag is given with one that it excludes, or without the one that it
    // needs.
    [[nodiscard]] Result<void> check_combinations() const;
    [[nodiscard]] const Verb& verb() const { return *verb_; }

    // The environment variables and the configuration file. May be null only for Role::kPlain.
    std::shared_ptr<const Sources> sources;
    // The remote node to contact, from -endpoint or the environment. Null: the node of -data-dir.
    std::shared_ptr<const Endpoint> endpoint;

  private:
    friend Result<Args> parse(const Verb& verb, std::span<const std::string> words);
    Result<void> take_typed(const Flag& flag, std::string value);

    const Verb* verb_ = nullptr;
    std::map<std::string, std::string, std::less<>> given_;
    // each flag that was_set(), with its source
    std::map<std::string, std::string, std::less<>> said_;
    std::vector<std::string> operands_;
};

struct Match {
    const Verb* verb = nullptr;
    std::size_t words = 0;  // how many words of the command line named it
};

// Finds the longest subcommand that `words` start with. The error suggests what was probably meant.
Result<Match> find_verb(std::span<const Verb> verbs, std::span<const std::string> words);

// Parses the `words` after the subcommand. Errors are kInvalid and say what to type instead. A
// subcommand with -config may get required flags from elsewhere, so its caller must call
// check_required() later.
Result<Args> parse(const Verb& verb, std::span<const std::string> words);

// Returns null if the subcommand has no such flag.
const Flag* find_flag(const Verb& verb, std::string_view name);

// Returns the error for a flag with is_flag_only that was set in a variable or the file.
Error only_as_flag(const Flag& flag);

// The candidate closest to `word`, if any is close enough to be what was meant.
std::optional<std::string_view> closest(std::string_view word,
                                        std::span<const std::string_view> candidates);

// Returns the word of `choices` that equals `typed` regardless of case, or else `typed`.
std::string as_choice(std::string_view typed, std::string_view choices);

std::vector<std::string_view> split_words(std::string_view text);

std::string usage_line(const Verb& verb);  // hamster init -data-dir DIR [flags]

}  // namespace hamster::cli
