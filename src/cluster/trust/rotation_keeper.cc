#include "cluster/trust/rotation_keeper.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "cluster/trust/rotation_policy.h"

namespace hamster::cluster {

using proto::Rotation;
using runtime::Task;

namespace {
constexpr runtime::Micros kRotationNap = std::chrono::milliseconds(100);  // as late stop() may be
constexpr int kNapsBetweenLooks = 2;
}  // namespace

void RotationKeeper::start() {
    part_->start();
    runtime::spawn(control_->executor, gate_, "cluster rotation", loop());
}

Task<void> RotationKeeper::stop() {
    stopping_ = true;
    part_->end();
    co_await gate_.close();
}

Task<void> RotationKeeper::loop() {
    while (!stopping_) {
        co_await part_->look();
        if (!stopping_ && meta::leads(*replica_)) {
            const auto led = co_await lead();
            const std::string why = led ? std::string() : led.error().context;
            if (!why.empty() && why != told_) LOG_WARN("cluster", "rotation: {}", why);
            told_ = why;
        }
        for (int i = 0; i < kNapsBetweenLooks && !stopping_; ++i) {
            co_await control_->clock.sleep(kRotationNap);
        }
    }
}

Task<Result<void>> RotationKeeper::lead() {
    CO_TRY_ASSIGN(const auto rotation, replica_->here().rotation());
    if (!rotation) co_return Result<void>{};
    if (rotation->what() == Rotation::SECRET && rotation->is_in_use()) {
        auto resealed = co_await reseal(*rotation);
        co_return resealed;
    }
    const proto::ClusterStatus status = members_();
    const bool are_all_up =
        std::ranges::all_of(status.members(), [](const auto& one) { return one.is_reachable(); });
    if (part_->is_lost(*rotation) && are_all_up) {
        auto replaced = co_await part_->replace_lost(*rotation);
        co_return replaced;
    }
    if (!waits_for(*rotation, status).empty()) co_return Result<void>{};
    auto advanced = co_await advance(*rotation, status);
    co_return advanced;
}

// Whoever joins at this moment is not among them: then it is refused, and the newcomer is asked
// too.
Task<Result<void>> RotationKeeper::advance(Rotation rotation, proto::ClusterStatus status) {
    proto::Command command;
    command.mutable_advance_rotation()->set_other(rotation.other());
    for (const auto& member : status.members()) {
        command.mutable_advance_rotation()->add_members(member.node().node_id());
    }
    auto proposed = co_await replica_->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kConflict, answer.detail());
    const bool is_ca = rotation.what() == Rotation::CA;
    LOG_INFO("cluster", "{}",
             rotation.is_in_use() ? "the CA before is not trusted any more"
             : is_ca              ? "another CA issues certificates from now on"
                                  : "another cluster secret is in use from now on");
    co_return Result<void>{};
}

// All or nothing: what this node cannot open, another one may still need.
Result<proto::Command> RotationKeeper::order_for(const Rotation& rotation) const {
    const crypto::SecretRing& ring = *secrets_->ring();
    TRY_ASSIGN(const auto old, replica_->here().old_secrets(rotation));
    proto::Command command;
    command.mutable_reseal_secrets();
    for (const meta::View::OldSecret& secret : old) {
        auto& out = *command.mutable_reseal_secrets()->add_secrets();
        out.set_old(secret.sealed);
        const auto opened =
            ring.open(base::as_bytes(secret.sealed), base::as_bytes(secret.context));
        if (!opened) {
            return fail(Code::kUnavailable,
                        "no cluster secret of this node opens a secret in the metadata, so the one "
                        "before stays in use: let a node lead that has cluster.secret.past");
        }
        out.set_sealed(
            ring.seal(keys_, base::as_bytes(*opened), base::as_bytes(secret.context)).bytes);
    }
    return command;
}

Task<Result<void>> RotationKeeper::reseal(Rotation rotation) {
    CO_TRY_ASSIGN(const proto::ClusterSecret present, replica_->here().cluster_secret());
    const crypto::SecretRing& ring = *secrets_->ring();
    const bool has_both = ring.find(rotation.other()) && ring.find(present.mark()) &&
                          crypto::mark_of(ring.present()) == present.mark();
    if (!has_both) co_return Result<void>{};  // its own part comes first
    CO_TRY_ASSIGN(proto::Command command, order_for(rotation));
    auto proposed = co_await replica_->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kConflict, answer.detail());
    CO_TRY_ASSIGN(const auto left, replica_->here().rotation());
    if (!left) LOG_INFO("cluster", "nothing needs the cluster secret before any more");
    co_return Result<void>{};
}

}  // namespace hamster::cluster
