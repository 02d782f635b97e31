// Whether a name contains what somebody has typed, whatever the case. It knows the case of Latin,
// Greek, Cyrillic and Armenian letters. Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::console {

class NameFilter {
  public:
    explicit NameFilter(std::string_view typed);
    [[nodiscard]] bool passes(std::string_view name) const;
    [[nodiscard]] bool is_empty() const { return wanted_.empty(); }

  private:
    std::string wanted_;  // in lower case
};

}  // namespace hamster::console
