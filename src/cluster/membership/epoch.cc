#include "cluster/membership/epoch.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "base/summed.h"

namespace hamster::cluster {

using runtime::Task;

namespace {

constexpr std::size_t kMaxEpochBytes = 4096;

// The first recovery of `later` that `earlier` has not seen. nullopt: it does not come from there.
std::optional<rpc::EpochStep> step_after(const rpc::Epoch& earlier, const rpc::Epoch& later) {
    auto next = later.begin();
    if (!earlier.empty()) {
        next = std::ranges::find(later, earlier.back().id, &rpc::EpochStep::id);
        if (next != later.end()) ++next;
    }
    return next == later.end() ? std::nullopt : std::optional(*next);
}

}  // namespace

Task<Result<proto::Epoch>> load_epoch(runtime::Disk* disk) {
    auto text = co_await runtime::read_file(disk, std::string(kEpochFile), kMaxEpochBytes);
    if (!text && text.error().code == Code::kNotFound) co_return proto::Epoch{};
    if (!text && text.error().code == Code::kIo) {
        co_return fail(
            Code::kIo,
            fmt::format("{}. If only {} stays unreadable, run `hamster recover -rejoin` on a "
                        "member of a cluster, or rename the file on a node alone",
                        text.error().context, kEpochFile));
    }
    if (!text && text.error().code != Code::kTooLarge) co_return std::unexpected(text.error());
    const auto content = base::without_sum(text.value_or(""));
    proto::Epoch epoch;
    const bool is_whole = content && epoch.ParseFromString(*content) &&
                          static_cast<std::size_t>(epoch.steps_size()) <= rpc::kMaxEpochSteps;
    if (is_whole) co_return epoch;
    co_return fail(Code::kCorrupt,
                   fmt::format("{} is damaged. A member of a cluster: `hamster recover -rejoin` "
                               "keeps its shards. A node alone: delete this file",
                               kEpochFile));
}

Task<Result<void>> store_epoch(runtime::Disk* disk, proto::Epoch epoch) {
    auto written = co_await runtime::write_file(disk, std::string(kEpochFile),
                                                base::with_sum(epoch.SerializeAsString()));
    co_return written;
}

rpc::Epoch steps_of(const proto::Epoch& epoch) {
    rpc::Epoch steps;
    for (const proto::Epoch::Step& step : epoch.steps()) steps.push_back({step.id(), step.at_ms()});
    return steps;
}

void add_step(proto::Epoch* epoch, rpc::EpochStep step) {
    auto* const steps = epoch->mutable_steps();
    if (!steps->empty() && steps->rbegin()->id() == step.id) return;
    if (static_cast<std::size_t>(steps->size()) == rpc::kMaxEpochSteps)
        steps->erase(steps->begin());
    proto::Epoch::Step* const added = steps->Add();
    added->set_id(step.id);
    added->set_at_ms(step.at_ms);
}

// Who ran `recover` agreed to lose what was changed before, and nothing later.
Meeting judge_meeting(const rpc::Epoch& ours, const rpc::Epoch& theirs, std::uint64_t changed_ms) {
    if (step_after(theirs, ours)) return Meeting::kOursIsLater;
    const auto missed = step_after(ours, theirs);
    return missed && changed_ms <= missed->at_ms ? Meeting::kFollow : Meeting::kStandOff;
}

}  // namespace hamster::cluster
