// Reads, stops and starts a systemd unit, with the `systemctl` on PATH. It never enables or edits
// one. Calls block.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cli/terminal.h"

namespace hamster::cli {

using UnitVariables = std::map<std::string, std::string, std::less<>>;

struct UnitProperties {
    enum class State : std::uint8_t {
        kStopped,
        kRestarting,  // it has failed, and systemd is about to try again
        kRunning,     // it has a process, or its start waits for another unit
    };
    bool is_loaded = false;
    State state = State::kStopped;
    std::string status{};                // what the process has last said about itself
    std::string user{};                  // empty: root
    std::vector<std::string> command{};  // of ExecStart, with variables still unexpanded
    UnitVariables variables{};           // of Environment
    std::vector<std::string> variable_files{};
};

// Parses the output of `systemctl show`. Pure.
UnitProperties parse_unit_properties(std::string_view shown);
// Expands $NAME to words and ${NAME} within a word, as systemd.service(5) describes. Pure.
std::vector<std::string> expand_unit_command(const std::vector<std::string>& command,
                                             const UnitVariables& variables);

class SystemdUnit {
  public:
    // Returns nullopt if there is no `systemctl`.
    static std::optional<SystemdUnit> named(std::string name, const Terminal& terminal);

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] Result<UnitProperties> properties() const;
    // Returns when its process has ended. Nothing restarts it then.
    [[nodiscard]] Result<void> stop() const;
    // Returns at once, because a node may wait at its start for any length of time.
    [[nodiscard]] Result<void> start() const;

  private:
    SystemdUnit(std::string systemctl, std::string name)
        : systemctl_(std::move(systemctl)), name_(std::move(name)) {}

    std::string systemctl_;
    std::string name_;
};

}  // namespace hamster::cli
