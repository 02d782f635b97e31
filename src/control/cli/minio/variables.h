// Reads MinIO's environment variables for `hamster server`, with MinIO's conventions: its words for
// on and off, its MINIO_CONFIG_ENV_FILE, and name suffixes for several targets. An empty value
// counts as not set. No error message quotes a value, since it may be a secret.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cli/terminal.h"

namespace hamster::cli::minio {

// The name of a variable. If it is true, MinIO's variables also apply to a store that `server` did
// not create. If it is false, they never apply.
inline constexpr const char* kSwitch = "HAMSTER_MINIO_VARIABLES";

using Values = std::map<std::string, std::string, std::less<>>;

// `values` win over the variables of `terminal`.
Terminal with_values(const Terminal& terminal, Values values);
// Returns `terminal` with the variables of MINIO_CONFIG_ENV_FILE added.
Result<Terminal> with_env_file(const Terminal& terminal);

// Splits a list. The items are trimmed, and empty ones are dropped.
std::vector<std::string> items_of(std::string_view list, std::string_view separators = ",");

// A snapshot of the environment. take() marks a variable as used and look() does not, so that the
// unused ones can get a warning.
class Variables {
  public:
    explicit Variables(const Terminal& terminal);

    [[nodiscard]] std::string look(std::string_view name) const;
    std::string take(const std::string& name);
    // Returns nullopt if the variable is not set. Fails with kInvalid if it is no word for on or
    // off.
    Result<std::optional<bool>> take_switch(const std::string& name);
    // Returns the suffixes of the variables that are called NAME or NAME_ID: "" or "_ID".
    [[nodiscard]] std::set<std::string> endings_of(std::string_view name) const;
    [[nodiscard]] bool was_taken(const std::string& name) const { return taken_.contains(name); }

  private:
    Values values_;
    std::set<std::string> taken_;
};

}  // namespace hamster::cli::minio
