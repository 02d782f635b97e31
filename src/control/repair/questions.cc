#include "repair/questions.h"

#include <utility>

namespace hamster::repair {

bool asks_for_path(Topic topic) {
    return topic == Topic::kNewDisk || topic == Topic::kMetadataBackup ||
           topic == Topic::kSavedKeys;
}

std::string_view question_text(Topic topic) {
    switch (topic) {
        case Topic::kDisksGone:
            return "Are these disks gone for good, and not just unplugged or unmounted?";
        case Topic::kNodesGone:
            return "Are these nodes gone for good, with all their disks?";
        case Topic::kNodesCannotVote:
            return "Is each of these nodes lost, or still down after `hamster repair` there?";
        case Topic::kNoReplacement:
            return "Do you want to go on without these nodes, and not replace them?";
        case Topic::kOnlyNode:
            return "Was this the only node of its store?";
        case Topic::kDidNotHelp:
            return "Have you done that, and it did not help?";
        case Topic::kOriginalStopped:
            return "Is every other store from the same files stopped for good?";
        case Topic::kTimeRight:
            return "Is this the right time?";
        case Topic::kSideGivenUp:
            return "Do you keep the other side, and give up the side of this node?";
        case Topic::kFirstSiteLost:
            return "Is the first site gone for good?";
        case Topic::kNothingNewer:
            return "Are you sure that no disk, node or backup with newer metadata will turn up?";
        case Topic::kLocksSetAgain:
            return "Have you set the newer locks and legal holds of these buckets again?";
        case Topic::kAcceptLoss:
            return "Do you accept this loss?";
        case Topic::kNewDisk:
            return "Where is the new, empty disk mounted?";
        case Topic::kMetadataBackup:
            return "Where is your newest file of `hamster backup-metadata`?";
        case Topic::kSavedKeys:
            return "Which folder has the saved key files of this node?";
    }
    std::unreachable();
}

}  // namespace hamster::repair
