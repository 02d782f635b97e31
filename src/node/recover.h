// `hamster recover`, on the data directory of a node that is not running (docs/adr/0029). Making a
// plan changes nothing, except that it finishes a step that was interrupted.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "meta/recovery/restore_older.h"
#include "meta/recovery/sole_voter.h"
#include "node/node.h"

namespace hamster::node {

// Another member, which will be awaited.
struct Awaited {
    enum class Has : std::uint8_t {
        kNoAnswer,
        kNoMetadata,
        kOlder,  // or the same
        kNewer,  // metadata than what is to be used
    };
    proto::Node node;
    bool is_voter = false;
    Has has = Has::kNoAnswer;
    std::uint64_t log_index = 0;
};

struct RecoveryPlan {
    // Where the metadata is damaged or missing: what takes its place. Else it goes on as it is.
    std::optional<meta::Rescue> rescue;
    bool sets_aside = false;  // what is in meta/ now
    meta::PastState state;
    std::uint64_t newest_ms = 0;  // the latest cluster time that anybody has seen
    bool is_in_doubt = false;     // this node's metadata was not what the others had
    std::vector<Awaited> others;
    bool is_done = false;  // a backup has been restored, and the node only has to be started

    [[nodiscard]] bool loses_nothing() const { return rescue && rescue->is_complete; }
};

// `backup`: a file on `disk`; empty: none. kPrecondition: there is nothing to recover, or the
// cluster can go on without it. Each error says what to do.
runtime::Task<Result<RecoveryPlan>> plan_recovery(runtime::World* control, Options options,
                                                  runtime::Disk* disk, std::string backup);
// From its next start on the node votes alone. After an interruption it is planned again.
runtime::Task<Result<void>> perform_recovery(runtime::World* control, Options options,
                                             RecoveryPlan plan);

// kPrecondition: this node knows no others that could have the metadata.
runtime::Task<Result<void>> check_rejoin(runtime::World* control);
// The node sets its metadata aside, keeps its shards, and follows whichever epoch it meets.
runtime::Task<Result<void>> rejoin(runtime::World* control);

// The shards that are kept only because of a recovery.
struct KeptShards {
    struct Count {
        std::uint64_t shards = 0;
        std::uint64_t bytes = 0;
    };
    Count unknown;                     // the metadata has no such blob
    Count misplaced;                   // it expects them on another node
    std::vector<std::string> awaited;  // names of the members and disks that have not come back
    bool has_uncounted = false;        // on such a disk
};
runtime::Task<Result<KeptShards>> count_kept_shards(runtime::World* control, Options options);
// Nothing newer will be restored: they may go.
runtime::Task<Result<void>> release_kept_shards(runtime::World* control);

}  // namespace hamster::node
