#include "base/advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ascii_case.h"
#include "base/planted.h"

namespace hamster::base {

namespace {

std::string_view words_for(When when) {
    switch (when) {
        case When::kAlways:
            return "";
        case When::kItStays:
            return "if that does not help, ";
        case When::kItStaysAlone:
            return "if that does not help in a single-node cluster, ";
        case When::kItStaysInCluster:
            return "if that does not help on a member of a cluster, ";
        case When::kDiskReadOnly:
            return "if a disk is read-only, ";
        case When::kDiskBroken:
            return "if the disk is broken, ";
        case When::kDiskBrokenAlone:
            return "if a disk of a single-node cluster is broken, ";
        case When::kDisksLost:
            return "if they are permanently lost, ";
        case When::kMostDisksBroken:
            return "only if most disks of the node are broken, ";
        case When::kNodeLost:
            return "only if all its disks are lost, ";
        case When::kVotersLost:
            return "only if half of the voters or more are permanently lost or cannot vote, ";
        case When::kNothingNewer:
            return "only if no newer metadata will be restored, ";
        case When::kOriginalGone:
            return "if the original will never run again, ";
        case When::kClocksRight:
            return "only if the clocks are right, ";
        case When::kSideGivenUp:
            return "on each node of the other side, ";
        case When::kFirstSiteLost:
            return "only if the first site is lost, ";
    }
    std::unreachable();
}

std::string_view words_for(Remedy remedy) {
    switch (remedy) {
        case Remedy::kCheckDisk:
            return "check the disk, its cable and its mount, with dmesg and smartctl";
        case Remedy::kReconnectDisks:
            return "bring back the disks that are down: check their cables and mounts";
        case Remedy::kStartNodes:
            return "start the nodes that are down, or repair the network to them";
        case Remedy::kRestartNode:
            return "restart the node";
        case Remedy::kFreeSpace:
            return "free or enlarge the file system or its quota, but delete nothing in the data "
                   "directory";
        case Remedy::kSetClocks:
            return "compare the clocks with one that you trust, and run NTP on all machines";
        case Remedy::kScrub:
            return "run `hamster scrub` on that node";
        case Remedy::kCopyDisk:
            return "mount it for writing, or copy it to a new disk with ddrescue";
        case Remedy::kReplaceDisk:
            return "mount a new one, and run `hamster disk replace DISK PATH`";
        case Remedy::kReplaceMissingDisk:
            return "mount a new one, and run `hamster disk replace DISK PATH`, which asks first";
        case Remedy::kReplaceNode:
            return "replace the node: run `hamster join -node NEWNAME -replaces OLDNAME -token "
                   "TOKEN` with an empty directory, a name that no member has, and a new token. "
                   "Keep its disks until `hamster status` says that all is well";
        case Remedy::kListLostObjects:
            return "list the objects with `hamster objects -lost`, and put them back from a copy";
        case Remedy::kRestoreFile:
            return "find the saved key files of this node, from which `hamster repair` restores "
                   "this "
                   "file";
        case Remedy::kRenameEpochFile:
            return "let `hamster repair` write this file anew, which keeps all shards";
        case Remedy::kAcceptLostDisks:
            return "stop the node, and run `hamster recover -lost-disks` with the same -data-dir "
                   "and -disks";
        case Remedy::kAcceptLostSegments:
            return "let `hamster repair` start the node once with -accept-lost-segments";
        case Remedy::kRecover:
            return "stop the node, and recover it: `hamster recover` says what is left, and asks "
                   "first";
        case Remedy::kRestoreMetadata:
            return "run `hamster recover -from FILE` with a file of `hamster backup-metadata`";
        case Remedy::kRestoreDataDirectory:
            return "keep the data directory, and restore it as a whole from one backup in another "
                   "place";
        case Remedy::kRejoin:
            return "stop the node, and run `hamster recover -rejoin`, which keeps its shards";
        case Remedy::kDropUnknownShards:
            return "stop the node, and run `hamster recover -drop-unknown`";
        case Remedy::kRestoreHistory:
            return "run `hamster history -restore` on that node, which brings the objects back and "
                   "replaces nothing";
        case Remedy::kDiscardHistory:
            return "read the reason in `hamster history`, and only then run it with -discard";
        case Remedy::kReleaseBuckets:
            return "set the locks again, then run `hamster retention release BUCKET`";
        case Remedy::kConfirmMove:
            return "run `hamster confirm-move`";
        case Remedy::kAcceptTime:
            return "run `hamster accept-time`: locks and undo windows then advance, which cannot "
                   "be undone";
        case Remedy::kResetDates:
            return "run `hamster reset-dates`";
        case Remedy::kVerifySite:
            return "run `hamster site verify` at the first site, which lists the differences and "
                   "what to do";
        case Remedy::kPromoteSite:
            return "run `hamster site promote` here";
        case Remedy::kRestoreLostObjects:
            return "repair the lost objects from a backup, if there is one: run `hamster backup "
                   "restore` with -lost";
        case Remedy::kRemoveLostDisk:
            return "give up the disks that are down with `hamster disk remove DISK -lost`";
        case Remedy::kRemoveLostNode:
            return "give up a node with `hamster remove NODE -lost`";
        case Remedy::kAcceptLostObjects:
            return "run `hamster accept-loss -all`";
    }
    std::unreachable();
}

std::string_view words_for(Loss loss) {
    switch (loss) {
        case Loss::kNone:
            return "";
        case Loss::kLaterChanges:
            return " (the latest changes can be lost)";
        case Loss::kMissingShards:
            return " (objects that other disks cannot rebuild are lost)";
        case Loss::kSecondHistory:
            return " (what was not restored is lost)";
        case Loss::kUnknownShards:
            return " (shards that the metadata does not know are deleted permanently)";
    }
    std::unreachable();
}

}  // namespace

std::string AdviceStep::text() const {
    if (!remedy) return std::string(remark);
    const std::string sentence =
        fmt::format("{}{}{}.", words_for(when), words_for(*remedy), words_for(loss));
    return upper_case(sentence.substr(0, 1)) + sentence.substr(1);
}

std::string Advice::text() const {
    std::string out;
    const auto has_remedy = [](const AdviceStep& step) { return step.remedy.has_value(); };
    if (std::ranges::any_of(steps(), has_remedy))
        out = "Run `hamster repair`, which leads through these steps.";
    for (const AdviceStep& step : steps()) {
        if (!out.empty()) out += ' ';
        out += step.text();
    }
    return out;
}

Advice advice_for(Reason reason) {
    using enum Remedy;
    using enum When;
    constexpr Loss kLater = Loss::kLaterChanges;
    switch (reason) {
        case Reason::kTooFewDisks:
            if (simulator_injects(Bug::kHarmfulAdvice)) return {kRestoreDataDirectory};
            return {kReconnectDisks,
                    {kDiskReadOnly, kCopyDisk},
                    {kDiskBrokenAlone, kReplaceMissingDisk, kLater},
                    {kDisksLost, kAcceptLostDisks, kLater}};
        case Reason::kNoCurrentMirror:
            return {kReconnectDisks,
                    {kDiskReadOnly, kCopyDisk},
                    {kDisksLost, kAcceptLostDisks, kLater}};
        case Reason::kPathUnreadable:
            return {kReconnectDisks,
                    "If this path has no disk of the node, start without it. The directory with "
                    "which a node began comes first."};
        case Reason::kMetadataDamaged:
            // A member rejoins by itself as soon as the others have a leader.
            return {kCheckDisk,
                    {kItStaysInCluster, kStartNodes},
                    {kItStays, kRecover, kLater},
                    {kItStays, kRestoreMetadata, kLater},
                    {kItStaysAlone, kRestoreDataDirectory, kLater}};
        case Reason::kEpochDamaged:
            return {kCheckDisk, {kItStaysInCluster, kRejoin}, {kItStaysAlone, kRenameEpochFile}};
        case Reason::kIdentityDamaged:
            return {kRestoreFile,
                    "Only for cluster.secret, those of another member will do too.",
                    {kItStaysInCluster, kReplaceNode}};
        case Reason::kSegmentsMissing:
            return {kCheckDisk,
                    {kItStays, kAcceptLostSegments, Loss::kMissingShards},
                    {kItStaysAlone, kRestoreDataDirectory, kLater}};
        case Reason::kIncompleteCopy:
            return {"Copy it again, or unpack a whole archive.",
                    {kItStays, kAcceptLostSegments, Loss::kMissingShards}};
        case Reason::kRecoveryInterrupted:
            return {{kAlways, kRecover, kLater}};
        case Reason::kPeersSilent:
            return {kStartNodes, {kVotersLost, kRecover, kLater}};
        case Reason::kDataDiskFails:
            return {kCheckDisk,
                    "Delete nothing: what cannot be read now may be readable later.",
                    {kDiskReadOnly, kCopyDisk},
                    {kItStaysInCluster, kReplaceNode},
                    {kItStaysAlone, kRestoreDataDirectory, kLater}};
        case Reason::kNoNode:
            return {kCheckDisk,
                    {kNodeLost, kReplaceNode},
                    "A single-node cluster then needs its backup. Only for a new store, run "
                    "`hamster init`."};
        case Reason::kDataDiskFull:
            return {kFreeSpace};
        default:
            return {};
    }
}

std::unexpected<Error> fail_with_advice(Code code, Reason reason, std::string_view facts) {
    std::string text = fmt::format("{}. {}", facts, advice_for(reason).text());
    text.pop_back();  // the text of an error has no full stop at its end
    return fail(code, reason, std::move(text));
}

}  // namespace hamster::base
