// Raft's persistent state beside the log (etcd's HardState), and its file: the current term, and
// the candidate that this node voted for in it. Losing it could elect two leaders in one term. So
// if the log has entries, a missing or damaged vote file is an error, never a fresh start. The
// format is in docs/formats/raft-log.md.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "runtime/world.h"

namespace hamster::raft {

struct Vote {
    base::Term term;         // 0: none began yet
    base::NodeId voted_for;  // zero: nobody
    // Not zero if the log was once lost or rolled back. Until the log ends with an entry of at
    // least this term, it may lack entries that this node acknowledged, so the node neither votes
    // nor campaigns. The exceptions are `only_peer` and Core::rejoin_after_rollback().
    base::Term rejoin{};
    // Not zero: this node and that one are the only voters, and have been since an entry that both
    // have. Whatever this node acknowledged and is committed, that one has too, since neither
    // commits without the other. So this node may vote for it even before it has caught up.
    base::NodeId only_peer{};
    bool operator==(const Vote&) const = default;
};

std::string encode_vote(const Vote& vote);
// Fails with kCorrupt if the content is damaged, and with kUnsupported if it is of a later version.
Result<Vote> decode_vote(std::string_view content);

// The error about a vote file that cannot be used. It warns against restoring the file, because an
// older vote would let the node vote twice in one term.
std::unexpected<Error> vote_is_lost(std::string_view facts);

// Returns nullopt if the file does not exist.
runtime::Task<Result<std::optional<Vote>>> load_vote(runtime::Disk* disk, std::string path);
// Durable when it returns.
runtime::Task<Result<void>> store_vote(runtime::Disk* disk, std::string path, Vote vote);

}  // namespace hamster::raft
