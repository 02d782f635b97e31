// Changes the layout when the members change. The leader asks layout_policy.h for the next step and
// proposes it, one step at a time. It reads its facts from the metadata each time, so the next
// leader goes on where this one stopped. It also serves drain, undrain, optimize and set-profile.
// Control loop; tables are computed on the blocking pool.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cluster/layout/layout_facts.h"
#include "cluster/membership/topology.h"
#include "jobs/runner.h"
#include "meta/replica/replica.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::cluster {

// What the cluster becomes when a node gives its places away.
struct DrainPlan {
    Profile from;  // of new blobs
    Profile to;
    std::size_t nodes = 0;    // that are left
    std::uint64_t bytes = 0;  // of bodies that must be stored anew before the node is empty
    bool is_leaving = false;  // it has been told already
    std::size_t disks = 0;    // that are left; 0: no member lists disks
    std::string warning{};    // for people: what else survives less; empty: nothing
    // The same where no member lists disks. Scripts rely on such a drain asking no question.
    std::string notice{};
    // New objects bear less or need more, or old ones must be stored anew.
    [[nodiscard]] bool must_ask() const {
        return !is_leaving && (from != to || bytes > 0 || !warning.empty());
    }
};
// Objects of other profiles than that of new ones.
struct Reencoding {
    bool is_running = false;
    Profile profile;                   // of new ones
    std::uint64_t bytes_at_start = 0;  // of bodies, when it began; 0: it does not run
    ReencodeLeft left;
};

// Where LayoutRows::live comes from.
enum class LiveFrom : std::uint8_t {
    kRows,    // may walk all garbage: only where people ask
    kCensus,  // at once; empty while this node is still counting
};

// kPrecondition: it cannot be; the context says what to do.
Result<DrainPlan> plan_drain(const LayoutRows& rows, const NodeId& node);
Result<DrainPlan> plan_disk_drain(const LayoutRows& rows, const DiskId& disk);
// A disk with slots that takes no shards, on a node that remains. Empty: there is none.
std::string which_disk_is_out(const LayoutRows& rows, const Facts& seen, const Outage& outage);
// Why `node` would be missed if it stopped for a while; empty: the rows know of no reason.
std::string why_missed(const LayoutRows& rows, const NodeId& node);
// The same by the shards that other nodes have lost, for an outage of one node. `unreadable`: what
// could not be read without it. While that is not known, the `gaps` of the members decide.
std::string why_missed_alone(const LayoutRows& rows, const Outage& outage,
                             const Result<proto::Durability::Amount>& unreadable,
                             const std::map<NodeId, proto::ShardGaps>& gaps);
// The same for nodes that stop together, none of which would be missed alone. `unreadable`: what
// could not be read without them.
std::string why_missed_together(const LayoutRows& rows, const Outage& outage,
                                const proto::Durability::Amount& unreadable);
// Why the member cannot be removed yet, and what to do; empty: nothing lies on it.
std::string why_not_removed(const LayoutRows& rows, const NodeId& node);
// Why a member that is lost for good cannot be removed with what lies on it; empty: it can.
std::string why_not_given_up(const LayoutRows& rows, const NodeId& node);

class LayoutKeeper {
  public:
    using SeenNow = std::function<Facts()>;

    // `seen`: what this node sees of the others, of use while it leads; must not wait. Pointers
    // outlive the keeper.
    LayoutKeeper(runtime::World* control, meta::Replica* replica, SeenNow seen);
    void start(jobs::Group* group);

    // Whether the node is leaving and nothing lies on it any more, as the leader saw it last. Once
    // true it stays true unless the node is told to stay. False where nobody leads.
    [[nodiscard]] bool is_drained(const NodeId& node) const;

    // The rows for people, as of now. kUnavailable without a leader.
    runtime::Task<Result<LayoutRows>> read(LiveFrom live_from = LiveFrom::kRows);
    // `status` with the layout and the slots of its members. Of use at the leader.
    runtime::Task<Result<proto::ClusterStatus>> complete(proto::ClusterStatus status,
                                                         LiveFrom live_from);

    // The node gives its places away. A plan that people should agree to is only answered, unless
    // they did: see must_ask(). kPrecondition: the others are too few, or too few for the profile
    // that was chosen.
    runtime::Task<Result<DrainPlan>> drain(NodeId node, bool agreed,
                                           meta::Group* through = nullptr);
    // It takes places again. kPrecondition: another one is about to take its place.
    runtime::Task<Result<void>> undrain(NodeId node, meta::Group* through = nullptr);
    // Objects of other profiles are stored anew in that of new ones. May be repeated.
    runtime::Task<Result<Reencoding>> optimize(meta::Group* through = nullptr);
    // How far that is; changes nothing. Walks all blobs.
    runtime::Task<Result<Reencoding>> look();
    // No more objects are stored anew. kPrecondition: they must be, for a node that is leaving.
    runtime::Task<Result<void>> stop_optimizing(meta::Group* through = nullptr);
    // The bodies that are there already become encrypted. May be repeated. How far that is; walks
    // all blobs. And an end to it.
    runtime::Task<Result<Reencoding>> encrypt_existing(meta::Group* through = nullptr);
    runtime::Task<Result<Reencoding>> look_at_encryption();
    runtime::Task<Result<void>> stop_encrypting(meta::Group* through = nullptr);
    // "4+2", or "auto" for the ladder. kInvalid, kPrecondition: too few nodes. Answers what new
    // objects will have.
    runtime::Task<Result<Profile>> set_profile(std::string profile, meta::Group* through = nullptr);

  private:
    // How much of a re-encoding was left when all blobs were last looked at.
    struct Walk {
        std::string of;  // the row's Reencode, serialized
        ReencodeLeft left;
        runtime::Time at;
        runtime::Micros took{};
    };

    jobs::Step keep(jobs::Job* job);
    jobs::Step keep_once(jobs::Job* job);
    runtime::Task<void> forget();
    runtime::Task<Result<bool>> count_blobs(meta::View view);
    runtime::Task<Result<LayoutRows>> read_rows(meta::View view);
    runtime::Task<Result<ReencodeLeft>> count_left(meta::View view, proto::Reencode wanted);
    runtime::Task<Result<bool>> look_for_parity(jobs::Job* job, meta::View view,
                                                const LayoutRows* rows);
    runtime::Task<Result<void>> walk_if_due(jobs::Job* job, meta::View view, proto::Layout layout);
    runtime::Task<Result<LayoutStep>> decide(LayoutFacts facts);
    runtime::Task<Result<proto::Command>> command_of(LayoutStep step, meta::View view,
                                                     const LayoutRows* rows);
    runtime::Task<Result<void>> propose(proto::Command command, meta::Group* through = nullptr);
    // Makes the command fail with kConflict if the re-encoding is no longer that of `layout`.
    void guard(proto::Command* command, const proto::Layout& layout) const;
    // Leaves the command empty if there is nothing to change.
    using ReencodePlan = std::function<Result<void>(const LayoutRows&, proto::Command*)>;
    // Plans again if another change came between.
    runtime::Task<Result<void>> change_reencode(ReencodePlan plan, meta::Group* through);
    void note_drained(const LayoutRows& rows);
    [[nodiscard]] bool is_walked(const proto::Layout& layout) const;
    [[nodiscard]] bool leads() const;

    runtime::World* control_;
    meta::Replica* replica_;
    SeenNow seen_;
    std::shared_ptr<const LayoutPlaces> places_;  // as read last
    std::set<NodeId> drained_;
    std::optional<Walk> walk_;
    // When blobs without parity were looked for last, and how long that took.
    runtime::Time parity_looked_at_{INT64_MIN / 2};
    runtime::Micros parity_look_took_{};
    std::optional<LayoutFacts> at_rest_;  // nothing was to be done under these facts
    jobs::Next while_at_rest_;
    std::string trouble_;  // of the last step
};

}  // namespace hamster::cluster
