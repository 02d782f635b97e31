#include "node/disks/stale.h"

#include <algorithm>
#include <utility>

#include "base/advice.h"
#include "base/assert.h"
#include "base/log.h"
#include "base/reached.h"
#include "cluster/identity/epoch.h"
#include "cluster/membership/survey.h"
#include "cluster/rollback/rollback_file.h"
#include "disks/disk_set.h"
#include "meta/recovery/rebuild_store.h"
#include "node/disks/control_sockets.h"
#include "node/recover.h"
#include "node/sealing.h"
#include "node/set_aside.h"
#include "node/startup_wait.h"
#include "node/state_verdict.h"
#include "raft/vote.h"

namespace hamster::node {

using runtime::Task;

namespace {

// Longer than the other members keep reporting this node as their leader.
constexpr runtime::Micros kSurveyInterval = std::chrono::seconds(3);
// After so many rounds without a leader, the others are taken to need this node's vote.
constexpr int kRoundsWithoutLeader = 3;

Task<Result<meta::InspectedGroup>> inspect_left(runtime::World* control, meta::GroupOptions group) {
    const std::string dir(kMetaDir);
    base::Metrics metrics;
    {
        CO_TRY_ASSIGN(auto files,
                      co_await meta::open_or_rebuild_files(control, dir, group, &metrics));
        co_await files.log->stop();
    }
    base::Metrics again;
    co_return co_await meta::inspect_group(control, dir, group, &again);
}

// Writes the file in which `hamster recover` leaves its decision for the next start.
Task<Result<void>> record_single_node_recovery(runtime::World* control, meta::GroupOptions group) {
    CO_TRY_ASSIGN(auto found, co_await inspect_left(control, std::move(group)));
    const meta::PastState state{proto::Recovery::STORE, found.last.index, found.stamp_ms,
                                found.date_offset_ms};
    co_return co_await meta::write_recovery_decision(control, std::string(kMetaDir), state, 0);
}

// Treats the node like one whose disk was rolled back to a snapshot: until it has caught up, its
// vote counts only where all voters agree (docs/adr/0060). The new term is stored here, so that the
// log keeps its end.
Task<Result<void>> weaken_vote(runtime::World* control) {
    runtime::Disk* const disk = &control->disk;
    const std::string path = std::string(kMetaDir) + "/vote";
    CO_TRY_ASSIGN(auto vote, co_await raft::load_vote(disk, path));
    const base::Term term{vote.value_or(raft::Vote{}).term.value + 1};
    const raft::Vote weak{term, base::NodeId{}, term, base::NodeId{}};
    CO_TRY(co_await raft::store_vote(disk, path, weak));
    CO_TRY_ASSIGN(auto epoch, co_await cluster::load_epoch(disk));
    proto::RollbackState seen = co_await cluster::load_rollback_file(disk, epoch);
    proto::RollbackState::Return& back = *seen.mutable_last_return();
    if (back.is_over()) back.Clear();
    back.set_term(term.value);
    back.set_at_ms(control->clock.unix_ms());
    co_return co_await cluster::store_rollback_file(disk, std::move(seen));
}

// Returns whether the others have a leader. With `needs_all`, it returns false only if all of them
// respond, because the rollback detector then finds out whether this node lacks entries. Asking
// them takes the node's epoch, which identifies the last recovery of the cluster.
Task<Result<bool>> do_others_have_leader(runtime::World* control, const Options* options,
                                         base::NodeId self, proto::KnownMembers known,
                                         bool needs_all) {
    CO_TRY_ASSIGN(auto credentials, co_await cluster::load_credentials(
                                        &control->disk, unsealer_of(control, *options)));
    CO_TRY_ASSIGN(auto epoch, co_await cluster::load_epoch(&control->disk));
    meta::NodeRows nodes;
    for (const proto::Node& node : known.nodes()) {
        const auto id = base::NodeId::from_bytes(node.node_id());
        if (id && *id != self) nodes[*id] = node;
    }
    StartupWait waiting(control, options);
    // This wait can last for ever, so local commands must be able to learn its reason.
    ControlSockets sockets(control, options, &waiting);
    sockets.open();
    Result<void> paused;
    bool has_leader = false;
    for (int rounds = 0; rounds < kRoundsWithoutLeader && !has_leader;) {
        paused = co_await waiting.pause(
            "the disks that are left may have older metadata, so this node waits for the others. " +
                base::advice_for(Reason::kPeersSilent).text(),
            kSurveyInterval, Reason::kPeersSilent);
        if (!paused) break;
        const auto others = co_await cluster::survey(control, self, credentials, epoch, nodes);
        ++rounds;
        for (const cluster::Surveyed& other : others) {
            if (other.knows_leader()) has_leader = true;
            if (!other.health && needs_all) rounds = 0;
        }
    }
    co_await sockets.stop();
    CO_TRY(paused);
    co_return has_leader;
}

Task<Result<void>> recover_from_stale_disks(runtime::World* control, const Options* options,
                                            meta::GroupOptions group, Identity* identity) {
    runtime::Disk* const disk = &control->disk;
    CO_TRY_ASSIGN(auto decision,
                  co_await meta::read_recovery_decision(disk, std::string(kMetaDir)));
    CO_TRY_ASSIGN(auto has_any, co_await has_metadata(disk));
    if (decision || !has_any) co_return Result<void>{};  // prepare_epoch() examines both.
    CO_TRY_ASSIGN(auto known, co_await cluster::load_known_members(disk));
    group.is_newcomer = identity->is_newcomer;
    StateFacts facts{.may_be_stale = true, .has_others = known.nodes_size() > 1};
    if (judge_state(facts) == StateVerdict::kAskOthers) {
        // Other members may be waiting here too, and do not respond meanwhile. So only a node that
        // could elect itself waits until all respond.
        const auto found = co_await inspect_left(control, group);
        const auto is_other = [identity](const base::NodeId& id) { return id != identity->node; };
        facts.others_vote = found && std::ranges::any_of(found->members.voters, is_other);
        CO_TRY_ASSIGN(facts.others_have_leader,
                      co_await do_others_have_leader(control, options, identity->node, known,
                                                     !facts.others_vote));
    }
    const StateVerdict verdict = judge_state(facts);
    if (verdict == StateVerdict::kCurrent) co_return Result<void>{};
    if (verdict == StateVerdict::kStaleAlone)
        co_return co_await record_single_node_recovery(control, std::move(group));
    if (verdict == StateVerdict::kStaleVoter) {
        base::mark_test_coverage("node.lost-disks-without-leader");
        co_return co_await weaken_vote(control);
    }
    HAMSTER_ASSERT(verdict == StateVerdict::kReplaceable);
    CO_TRY(co_await rejoin(control));
    CO_TRY_ASSIGN(*identity, co_await claim_data_dir(disk));
    co_return Result<void>{};
}

}  // namespace

Task<Result<void>> resolve_staleness(runtime::World* control, const Options* options,
                                     meta::GroupOptions group, Identity* identity) {
    disks::DiskSet* const set = options->disks.set;
    if (set == nullptr || !set->may_be_stale()) co_return Result<void>{};
    // The flag is cleared last, so that a crash repeats the decision.
    CO_TRY(co_await recover_from_stale_disks(control, options, std::move(group), identity));
    co_return co_await set->clear_stale_flag();
}

}  // namespace hamster::node
