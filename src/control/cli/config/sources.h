// Looks up settings in the two sources besides flags: the environment and one configuration file. A
// variable takes precedence over the file, and an empty value counts as not set. A secret NAME can
// also be given as NAME_FILE, the path of a file that holds it. No error message quotes a value,
// since it may be a secret.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/assignments.h"
#include "base/result.h"
#include "cli/terminal.h"

namespace hamster::cli {

inline constexpr std::size_t kMaxSettingsFile = 64U << 10U;

struct FoundSetting {
    std::string value = {};
    std::string variable = {};  // the name under which it was found
    std::string place = {};     // "FILE, line 3"; empty: it is in the environment

    // For people: the variable, or the place.
    [[nodiscard]] const std::string& source() const { return place.empty() ? variable : place; }
};

class Sources {
  public:
    // Starts without a configuration file. `env` may be null.
    explicit Sources(Terminal::Lookup env) : env_(std::move(env)) {}

    // Parses the content of a file. Invalid lines are skipped, and fault() reports the first. With
    // the dialect kShell only root's keys are read, other lines are ignored, and the last line of a
    // name wins.
    void take(const std::string& path, std::string_view saved, base::Dialect dialect);
    void read(const std::string& path);
    // Returns a copy that has read the file again.
    [[nodiscard]] Sources read_again() const;

    [[nodiscard]] const std::string& path() const { return path_; }  // empty: there is no file
    [[nodiscard]] const Result<void>& fault() const { return fault_; }

    [[nodiscard]] std::optional<FoundSetting> in_variable(const std::string& variable) const;
    [[nodiscard]] std::optional<FoundSetting> in_file(const std::string& variable) const;
    [[nodiscard]] std::optional<FoundSetting> find(const std::string& variable) const;
    // Finds NAME or NAME_FILE, whichever is set. Either of them in a variable wins over both in the
    // file.
    [[nodiscard]] std::optional<FoundSetting> find_secret(const std::string& variable) const;
    // Like find_secret(), but for NAME_FILE the value is the content of that file, which may be
    // empty.
    [[nodiscard]] Result<std::optional<FoundSetting>> read_secret(
        const std::string& variable) const;

  private:
    Result<void> take_line(const base::Assignment& line, base::Dialect dialect);

    Terminal::Lookup env_;
    std::string path_;
    std::map<std::string, FoundSetting, std::less<>> lines_;  // by variable
    Result<void> fault_;
};

// The one line of a file that holds a secret, without the blanks around it. `file` names it.
Result<std::string> read_secret_file(const FoundSetting& file);

}  // namespace hamster::cli
