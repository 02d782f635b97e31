// One store of --operator: its machines, what has truly happened to them, and the backups that its
// operator has.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "admin/alarms/alarm.h"
#include "disks/rack.h"

namespace hamster::simulation::racks {

inline constexpr std::string_view kLockedBucket = "records";

struct FlippedBit {
    Bay* disk = nullptr;
    std::string path;
    std::uint64_t bit = 0;
    std::string content;  // of the file afterwards
};

// False for an alarm that reports a past event, or asks for nothing that concerns the data.
[[nodiscard]] bool is_about_present(const admin::Alarm& alarm);

struct DiskOffer {
    Bay* old = nullptr;
    Bay* fresh = nullptr;
};

struct Site {
    Rack* rack = nullptr;
    std::vector<Host*> hosts{};  // without those that were replaced or removed
    std::size_t parity = 0;
    bool has_spare_machines = true;  // otherwise the store must go on without one that is lost
    std::size_t removed_machines = 0;

    std::set<const Bay*> broken{};     // no cable and no mount brings them back
    std::set<Bay*> returning{};        // they seem broken until the operator has done without them
    std::set<const Bay*> harmed{};     // they have lost data that nothing has repaired yet
    std::set<const Bay*> disturbed{};  // they were out of use for some time
    std::vector<FlippedBit> flipped{};
    bool was_rolled_back = false;
    std::map<std::string, std::string> restored_to{};  // by key: where `hamster history` has put it

    std::map<std::string, std::shared_ptr<const runtime::sim::DiskImage>>
        images{};  // by host and path
    std::string metadata_backup{};
    std::map<std::string, std::map<std::string, std::string>> saved_keys{};  // by host and file

    DiskOffer offered{};  // the last new disk that the operator has named, until the node takes it
    std::set<const Host*> repaired_in_vain{};  // their last repair has left nothing to do there

    [[nodiscard]] bool is_alone() const { return hosts.size() == 1; }
    [[nodiscard]] std::vector<Bay*> disks() const;
    [[nodiscard]] bool is_lost(const Host& host) const;
    // Its node does not serve, and neither `hamster repair` nor a person there could change that.
    [[nodiscard]] bool is_stuck(const Host& host) const {
        return host.node() == nullptr && repaired_in_vain.contains(&host);
    }
    // Whether the redundancy covers all faults so far, so that nothing at all may be lost.
    [[nodiscard]] bool is_within_tolerance() const;
    // A node that knows a leader; null if there is none.
    [[nodiscard]] Host* serving() const;

    // Starts the machines as one cluster, and waits for its full redundancy.
    void found();
    // Copies the metadata. Then stops all nodes, and saves their keys and images of their disks.
    void back_up();
    void restore_image(Bay& disk) const;
    // The node has taken the disk that was offered, so the operator adds it to the settings.
    void record_replacement();
    // The node is no member any more. Unless it was replaced, the site has one machine less.
    void record_removal(std::string_view node);
    // Returns whether `hamster status` says that all is well within a bounded time.
    [[nodiscard]] bool wait_until_well() const;
    // `hamster scrub`. Returns whether it has read everything.
    [[nodiscard]] bool scrub(const Host& host) const;
};

}  // namespace hamster::simulation::racks
