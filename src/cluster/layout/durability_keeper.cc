#include "cluster/layout/durability_keeper.h"

#include <fmt/format.h>

#include <utility>

#include "base/log.h"
#include "base/partitions.h"
#include "base/planted.h"

namespace hamster::cluster {

using runtime::Task;

namespace {

constexpr runtime::Micros kRenewEvery = std::chrono::seconds(1);
// Writes alone are followed less often than members: each result costs some milliseconds.
constexpr runtime::Micros kFollowWritesEvery = std::chrono::seconds(5);
// Long enough for an election, so that the metrics have no hole then.
constexpr runtime::Micros kResultLasts = std::chrono::seconds(10);
constexpr runtime::Micros kCountAgainAfter = std::chrono::minutes(1);  // a store that gave an error

proto::Durability unknown_because(std::string reason) {
    proto::Durability result;
    result.set_unknown(std::move(reason));
    return result;
}

bool has_failed_disk(const NodeFacts& node) {
    return !node.refusal.empty() && !node.refusal.ends_with("full");
}

void doubt_every_shard(proto::ShardGaps* gaps) {
    gaps->clear_partitions();
    for (std::uint32_t i = 0; i < base::partitions(); ++i) gaps->add_partitions(i);
}

}  // namespace

DurabilityKeeper::DurabilityKeeper(runtime::World* control, meta::Replica* replica,
                                   const Host* host, std::function<Facts()> seen)
    : control_(control), replica_(replica), host_(host), seen_(std::move(seen)) {}

void DurabilityKeeper::tick() {
    if (stopping_) return;
    const runtime::Time time = control_->clock.now();
    if (!is_counting_ && !replica_->census().is_complete() && time >= count_at_) {
        is_counting_ = true;
        runtime::spawn(control_->executor, gate_, "count blobs", count());
    }
    if (!meta::leads(*replica_)) {
        heard_.clear();
        computed_.reset();
        places_.reset();
    } else if (!is_renewing_ && time >= renew_at_) {
        is_renewing_ = true;
        renew_at_ = time + kRenewEvery;
        runtime::spawn(control_->executor, gate_, "durability", renew());
    }
}

Task<void> DurabilityKeeper::stop() {
    stopping_ = true;
    co_await gate_.close();
}

Task<void> DurabilityKeeper::count() {
    const std::function<bool()> go_on = [this] { return !stopping_; };
    meta::BlobCensus& census = replica_->census();
    count_error_.clear();
    while (!stopping_ && !census.is_complete()) {
        const auto counted = co_await census.count_more(&control_->pool, replica_->here(), go_on);
        if (counted) continue;
        count_error_ = counted.error().context;
        count_at_ = control_->clock.now() + kCountAgainAfter;
        LOG_WARN("cluster", "the blobs cannot be counted: {}", count_error_);
        break;
    }
    is_counting_ = false;
}

// ---- between the nodes ----------------------------------------------------------------------

void DurabilityKeeper::ask(proto::HealthRequest* request) const {
    if (computed_ && latest() != nullptr) *request->mutable_durability() = computed_->result;
}

void DurabilityKeeper::answer(const NodeId& from, const proto::HealthRequest& request,
                              proto::Health* health) {
    *health->mutable_gaps() = host_->gaps();
    const proto::Durability& told = request.durability();
    const auto is_whole = [](const proto::Durability::Domain& domain) {
        return std::cmp_greater(domain.survives_size(), kMostFailures);
    };
    if (from == replica_->driver().core().leader() && is_whole(told.nodes()) &&
        is_whole(told.hosts()) && is_whole(told.zones())) {
        publish(told);
    }
}

void DurabilityKeeper::hear(const NodeId& node, proto::Health* health) {
    const proto::Repair& repair = health->repair();
    const bool has_gaps =
        repair.missing().blobs() > 0 || repair.damaged().blobs() > 0 || repair.beyond_repair() > 0;
    heard_[node] = {health->gaps(), has_gaps && !health->has_gaps()};
    health->clear_gaps();
}

void DurabilityKeeper::publish(proto::Durability result) {
    latest_ = std::move(result);
    latest_at_ = control_->clock.now();
}

const proto::Durability* DurabilityKeeper::latest() const {
    return latest_ && control_->clock.now() - latest_at_ < kResultLasts ? &*latest_ : nullptr;
}

// ---- on the leader --------------------------------------------------------------------------

// An error says why there can be no result now.
Result<std::vector<ShardHolder>> DurabilityKeeper::members() const {
    if (!count_error_.empty()) {
        return fail(Code::kUnavailable, std::string(kCountHasFailed) + count_error_);
    }
    if (const meta::BlobCensus& census = replica_->census(); !census.is_complete()) {
        return fail(
            Code::kUnavailable,
            fmt::format("the leader is still counting the objects: {} %", census.percent()));
    }
    const Facts seen = seen_();
    std::vector<ShardHolder> all;
    all.reserve(seen.nodes.size());
    for (const NodeFacts& node : seen.nodes) {
        // A node that returns after a recovery has no rows, so it cannot say what it lacks.
        const bool is_up =
            (node.reachable && !node.is_returning) || base::planted(base::Bug::kDownCounted);
        ShardHolder& member = all.emplace_back(node.id, node.host, node.zone, is_up);
        if (node.id == seen.leader) member.gaps = host_->gaps();
        if (node.id == seen.leader || !is_up) continue;
        const auto heard = heard_.find(node.id);
        if (heard == heard_.end()) {
            return fail(Code::kUnavailable,
                        "the leader has not heard from " + label(node) + " yet");
        }
        if (heard->second.has_unnamed_gaps) {
            return fail(Code::kUnavailable,
                        label(node) + " lacks shards, and its release does not say which");
        }
        member.gaps = heard->second.gaps;
    }
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (has_failed_disk(seen.nodes[i])) doubt_every_shard(&all[i].gaps);
    }
    return all;
}

std::map<NodeId, proto::ShardGaps> DurabilityKeeper::gaps() const {
    std::map<NodeId, proto::ShardGaps> all;
    for (const auto& [node, heard] : heard_) all[node] = heard.gaps;
    all[seen_().leader] = host_->gaps();
    return all;
}

DurabilityKeeper::Inputs DurabilityKeeper::inputs_of(
    const std::vector<ShardHolder>& members) const {
    Inputs inputs{{}, replica_->driver().applied()};
    for (const ShardHolder& member : members) {
        inputs.members.append(member.id.view()).push_back(member.is_up ? '+' : '-');
        member.gaps.AppendToString(&inputs.members);
    }
    return inputs;
}

// The counts and the view are taken before the first wait, so they are of the same moment.
Task<Result<DurabilityFacts>> DurabilityKeeper::read_facts(std::vector<ShardHolder> members) {
    const meta::View view = replica_->here();
    CO_TRY_ASSIGN(const proto::Layout layout, view.layout());
    DurabilityFacts facts{std::move(members), replica_->census().counts()};
    if (layout.version() == places_version_) facts.places = places_;
    auto work = [view, &facts] { return add_rows(view, &facts); };
    const Result<void> added = co_await runtime::run_blocking(&control_->pool, std::move(work),
                                                              runtime::WorkKind::kComputes);
    CO_TRY(added);
    const bool is_at_rest = layout.unsettled() == 0 && !facts.founder.is_zero();
    places_ = is_at_rest ? facts.places : nullptr;
    places_version_ = layout.version();
    co_return facts;
}

Task<proto::Durability> DurabilityKeeper::now() {
    auto seen = members();
    if (!seen) {
        computed_.reset();
        co_return unknown_because(seen.error().context);
    }
    Outcome outcome{inputs_of(*seen), {}, control_->clock.now()};
    if (computed_ && computed_->inputs == outcome.inputs) {
        publish(computed_->result);
        co_return computed_->result;
    }
    auto facts = co_await read_facts(std::move(*seen));
    if (!facts) {
        computed_.reset();
        co_return unknown_because(std::string(kCountHasFailed) + facts.error().context);
    }
    auto work = [read = std::move(*facts)] { return durability_of(read); };
    outcome.result = co_await runtime::run_blocking(&control_->pool, std::move(work),
                                                    runtime::WorkKind::kComputes);
    if (!computed_ || computed_->at <= outcome.at) {  // else a later call has overtaken this one
        computed_ = outcome;
        publish(outcome.result);
    }
    co_return outcome.result;
}

Task<void> DurabilityKeeper::renew() {
    const auto seen = members();
    const bool can_wait = seen && computed_ &&
                          computed_->inputs.members == inputs_of(*seen).members &&
                          control_->clock.now() - computed_->at < kFollowWritesEvery;
    if (!can_wait) (void)co_await now();
    is_renewing_ = false;
}

Task<Result<proto::Durability::Amount>> DurabilityKeeper::unreadable_without(
    std::set<NodeId> nodes) {
    CO_TRY_ASSIGN(auto seen, members());
    auto facts = co_await read_facts(std::move(seen));
    CO_TRY(facts);
    auto work = [&facts, &nodes] { return newly_unreadable(std::move(*facts), nodes); };
    auto more = co_await runtime::run_blocking(&control_->pool, std::move(work),
                                               runtime::WorkKind::kComputes);
    co_return more;
}

}  // namespace hamster::cluster
