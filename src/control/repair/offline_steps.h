// The steps of `hamster repair` that work on the disks of a node that does not run. They call the
// same functions as `hamster recover` and `hamster disk replace`. The command runs them in a child
// process, and the simulator in a simulated one, so a report can be written as JSON.
// Runs on the control event loop. The disks are closed again when a call returns.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/fields.h"
#include "base/advice.h"
#include "node/service.h"

namespace hamster::repair {

struct OfflineStep {
    // kRecover, kRestoreMetadata, kRejoin, kDropUnknownShards, kAcceptLostDisks,
    // kReplaceMissingDisk, kRenameEpochFile or kRestoreFile. Without one, the disks are only
    // examined, and the report says what was found.
    std::optional<base::Remedy> remedy{};
    bool is_preview = true;  // it only reports, or fails as the step would
    std::string disk{};      // kReplaceMissingDisk: the path of the missing disk
    // The new disk, the metadata backup, or the folder with the saved key files. It is absolute.
    std::string path{};
    // The `state_index` of the preview to which the person has agreed. A recovery that would now
    // continue from another state fails with kConflict.
    std::uint64_t agreed_index = 0;
};

struct OfflineReport {
    // Without a remedy. These are filled in even if the disks are too few to be opened, or another
    // process has them.
    std::string node{};         // its name; empty if no disk says it
    std::uint64_t members = 0;  // 0 if neither a disk nor the settings say it
    std::vector<std::string> missing_paths{};
    std::vector<std::string> read_only_paths{};
    std::string obstacle{};  // admin::reason_name() of why the disks do not open, or empty
    std::string obstacle_text{};

    // kRecover and kRestoreMetadata. kReplaceMissingDisk sets only `since`, and kAcceptLostDisks
    // either that or `warning`.
    bool loses_nothing = false;
    std::uint64_t state_index = 0;
    std::string since{};                      // the date of the state that is left
    std::vector<std::string> newer_nodes{};   // the one with the newest metadata first
    std::vector<std::string> silent_nodes{};  // they may have newer metadata
    std::string warning{};                    // node::RecoveryPlan::warning()

    // kDropUnknownShards.
    std::uint64_t unknown_shards = 0;
    std::uint64_t misplaced_shards = 0;
    std::uint64_t bytes = 0;
    std::vector<std::string> awaited{};  // nodes and disks that have not come back

    admin::Fields fields() {
        return {{"node", &node},
                {"members", &members},
                {"missing_paths", &missing_paths},
                {"read_only_paths", &read_only_paths},
                {"obstacle", &obstacle},
                {"obstacle_text", &obstacle_text},
                {"loses_nothing", &loses_nothing},
                {"state_index", &state_index},
                {"since", &since},
                {"newer_nodes", &newer_nodes},
                {"silent_nodes", &silent_nodes},
                {"warning", &warning},
                {"unknown_shards", &unknown_shards},
                {"misplaced_shards", &misplaced_shards},
                {"bytes", &bytes},
                {"awaited", &awaited}};
    }
};

// Opens the disks of `options.disks` itself. A file that `step.path` names is read through
// `process.drives`. A remedy fails with kConflict while another process has the disks. Whatever the
// caller has decided, a step is refused with kPrecondition if its preview would list `newer_nodes`
// or `awaited`.
runtime::Task<Result<OfflineReport>> run_offline_step(node::Process process, node::Options options,
                                                      OfflineStep step);

}  // namespace hamster::repair
