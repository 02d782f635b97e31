// The names of settings. Each has a variable, HAMSTER_FOO_BAR, and a name in the file, foo-bar.
// They come from the flags of `serve`, and from the table here for those that have no flag. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/args.h"

namespace hamster::cli {

inline constexpr std::string_view kOurPrefix = "HAMSTER_";
inline constexpr std::string_view kFileSuffix = "_FILE";

enum class Holds : std::uint8_t {
    kText,
    kPath,    // in the file, a relative one counts from the folder of the file
    kSwitch,  // true or false
    kSecret,  // never shown; NAME_FILE may name a file that holds it
};

struct SettingName {
    std::string variable;
    Holds holds = Holds::kText;
    const Flag* flag = nullptr;     // null: there is none
    std::string old_variable = {};  // from an alias of the flag, if it has one

    // foo-bar
    [[nodiscard]] std::string in_file() const;
};

// In the order of `hamster help serve`, then those without a flag.
std::span<const SettingName> setting_names();
// Null: there is none. Old names count too.
const SettingName* find_setting(std::string_view variable);
// Also foo-bar, -foo-bar, FOO_BAR and any other case.
const SettingName* find_written_setting(std::string_view written);
// For a name that is none: the one that was probably meant, or null.
const SettingName* nearest_setting(std::string_view written);

std::string variable_of(std::string_view flag);

}  // namespace hamster::cli
