// One machine of --disks: its disks as they truly are, and the process on it. The process is
// always started with the same command line, whatever has become of the disks.
#pragma once

#include <array>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/random.h"
#include "node/service.h"
#include "runtime/sim/volume.h"
#include "runtime/sync.h"
#include "threads.h"

namespace hamster::simulation::racks {

using runtime::Micros;
using runtime::Task;
using runtime::sim::Volume;

enum class Ailment : std::uint8_t {
    kNone,
    kDead,
    kHangs,
    kUnmounted,  // dead, and its path is an empty directory of the system's disk
    kReadOnly,   // every write fails
    kFlaky,      // some calls fail
    kFull,
};
inline constexpr std::array<std::string_view, 7> kAilmentNames = {
    "well", "dead", "hung", "unmounted", "read-only", "flaky", "full"};

// What the operator wants of a disk.
enum class Wish : std::uint8_t { kStay, kCome, kDrain, kBeReplaced, kBeRebuilt, kGone };

class Host;

// A disk, where it is put in.
struct Bay {
    Host* host = nullptr;
    std::string serial;  // unique in the run
    std::string path;
    Volume* volume = nullptr;
    std::uint64_t bytes = 0;
    Ailment ailment = Ailment::kNone;
    Wish wish = Wish::kStay;
    std::string id{};  // hex, once its node has listed it
    const Bay* replaces = nullptr;
    bool is_forgotten = false;  // it is gone, and its node has had the time to stop counting it

    void fall_ill(Ailment what);
    // With its data, as it was.
    void recover();
    // It can neither be read nor written.
    [[nodiscard]] bool is_away() const {
        return ailment == Ailment::kDead || ailment == Ailment::kHangs ||
               ailment == Ailment::kUnmounted;
    }
};

struct HostProcess {
    explicit HostProcess(runtime::World* world) : keys(&world->random) {}
    crypto::PredictableKeySource keys;
    bool is_command = false;
    bool asks_for_command = false;  // while it waits for its disks
    bool is_waiting = false;        // it has said why it does not serve, and has not served since
    std::optional<Result<void>> end;
    runtime::Gate gate;
    std::unique_ptr<node::Service> service;
};

class Host {
  public:
    Host(runtime::sim::Simulator* sim, std::size_t number, node::Options given);

    // An empty disk is mounted; without a path, at a new one.
    Bay new_disk(std::uint64_t bytes, std::string path = {});
    void unmount(const std::string& path);

    void serve();
    // The one command for a node that has too few disks left.
    void accept_lost_disks();
    // Runs a command in place of the node. Its result goes to `command_result`.
    void run_command(const std::function<Task<Result<void>>(node::Process)>& command);
    void power_off();

    [[nodiscard]] HostProcess* process() const { return process_.get(); }
    // Null unless it serves.
    [[nodiscard]] node::Node* node() const;
    [[nodiscard]] runtime::sim::Machine& machine() const { return *machine_; }
    [[nodiscard]] const std::string& name() const { return options.name; }
    // Half of its disks or more are ill, however those count that come or go.
    [[nodiscard]] bool lacks_majority() const;
    // None of its disks is well.
    [[nodiscard]] bool is_lost() const;
    // Nothing that can be read shows that it ever had a node: its command line would make one.
    [[nodiscard]] bool looks_new() const;
    [[nodiscard]] bool has_written_to_mount_point() const;

    node::Options options;
    Threads threads;
    node::BootstrapOptions bootstrap;
    std::list<Bay> bays;
    std::optional<Bay> fast;
    bool wants_up = false;  // it is started whenever it is down
    runtime::Time boot_at{};
    bool needs_command = false;
    bool was_crippled = false;  // it has lacked a majority since its process began
    std::string last_error;
    Reason obstacle{};  // of the last start, unless the node has served since
    int failed_starts = 0;
    Result<void> command_result;

  private:
    node::Process boot();

    runtime::sim::Machine* machine_;
    int disks_made_ = 0;
    std::vector<const Volume*> mount_points_;
    std::unique_ptr<HostProcess> process_;
};

}  // namespace hamster::simulation::racks
