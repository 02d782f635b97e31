// What `hamster repair` asks a person: facts that no node can know, paths, and the consent to a
// loss. A question is data, so that the simulator can answer it truthfully. "No", an empty path and
// no answer at all never lead to a step. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/advice.h"

namespace hamster::repair {

enum class Topic : std::uint8_t {
    kDisksGone,        // about `disks`; if that is empty, about all that this node cannot use
    kNodesGone,        // about `nodes`
    kNodesCannotVote,  // each of `nodes` is gone, or cannot be made to start
    kNoReplacement,    // the store is to go on without `nodes`, which are gone
    kOnlyNode,
    kDidNotHelp,  // about `remedy`, which only a person can carry out
    kOriginalStopped,
    kTimeRight,
    kSideGivenUp,
    kFirstSiteLost,
    kNothingNewer,
    kLocksSetAgain,
    kAcceptLoss,  // `remedy` would cause `loss`
    // These are answered with a path.
    kNewDisk,  // in the place of `disks.front()`
    kMetadataBackup,
    kSavedKeys,
};

struct DiskName {
    std::string name{};  // such as n1/d3; empty if the node cannot tell
    std::string path{};
};

// What a step gives up, as far as it can be known beforehand.
struct Cost {
    base::Loss loss = base::Loss::kNone;
    std::optional<std::uint64_t> objects{};  // versions; nullopt if they cannot be counted
    std::optional<std::uint64_t> bytes{};
    std::string since{};  // changes after this time are lost; ISO 8601, or empty
};

struct Question {
    Topic topic = Topic::kAcceptLoss;
    std::string facts{};  // whole sentences, to be shown before the question
    std::vector<DiskName> disks{};
    std::vector<std::string> nodes{};
    std::optional<base::Remedy> remedy{};
    Cost cost{};
    std::vector<std::string> choices{};  // paths that would fit; another may be given
};

struct Answer {
    bool is_yes = false;  // for a path: one was given
    std::string path{};
};

[[nodiscard]] bool asks_for_path(Topic topic);
// The question itself, as one sentence.
std::string_view question_text(Topic topic);

}  // namespace hamster::repair
