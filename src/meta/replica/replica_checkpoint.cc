// The checkpoints of a replica that votes alone, and copies of the metadata for the operator.
#include <algorithm>
#include <utility>

#include "base/log.h"
#include "meta/recovery/rebuild_store.h"
#include "meta/replica/replica_impl.h"

namespace hamster::meta {

using runtime::Task;

void ReplicaImpl::maybe_checkpoint(std::uint64_t stamp_ms) {
    if (!checkpoints_ || store_failed_ || is_in_doubt_ || !gate_.is_open() || others_vote()) {
        return;
    }
    if (checkpoints_->has_to_give_way()) {  // now, not after as many bytes of the log as usual
        unflushed_bytes_ = std::max(unflushed_bytes_, options_.flush_after_bytes);
        return maybe_flush();
    }
    const auto metadata_bytes = [this] { return store()->disk_bytes(); };
    const std::uint64_t log_bytes = driver_->log_bytes_behind(checkpoints_->newest());
    if (!checkpoints_->is_due(stamp_ms, log_bytes, metadata_bytes)) return;
    auto taken = take_snapshot(snapshot(), raft::to_proto(driver_->core().members()));
    // An older release did not say where in the log it was: soon an entry does.
    if (!taken || taken->at.term.value == 0 || taken->at.chain == 0) return;
    checkpoints_->begin(taken->at);
    runtime::spawn(control_->executor, gate_, "meta checkpoint", checkpoint(std::move(*taken)));
}

Task<void> ReplicaImpl::checkpoint(OutgoingSnapshot from) {
    const raft::LogIndex index = from.at.index;
    auto made = co_await checkpoints_->make(std::move(from), &is_closing_);
    if (others_vote()) co_await checkpoints_->give_up();
    if (made) {
        LOG_INFO("meta", "wrote a checkpoint of the metadata up to entry {}", index.value);
    } else if (made.error().code == Code::kNoSpace) {
        LOG_INFO("meta", "no checkpoint of the metadata: {}", made.error().context);
    } else if (!is_closing_) {
        LOG_WARN("meta", "no checkpoint of the metadata was written: {}", made.error().context);
        suspect_store(made.error());
    }
}

Task<std::optional<raft::Tail>> ReplicaImpl::log_to_keep(raft::Tail flushed) {
    if (!checkpoints_) co_return std::nullopt;
    if (others_vote()) {
        co_await checkpoints_->give_up();
        co_return std::nullopt;
    }
    co_await checkpoints_->make_room();
    co_return checkpoints_->needed_behind(flushed);
}

Task<Result<CheckpointInfo>> ReplicaImpl::back_up(std::string path) {
    if (!gate_.is_open()) co_return fail(Code::kUnavailable, "the metadata is stopping");
    gate_.enter();
    auto written = co_await write_backup(std::move(path));
    gate_.leave();
    co_return written;
}

Task<Result<CheckpointInfo>> ReplicaImpl::write_backup(std::string path) {
    auto rows = co_await confirmed_rows();
    CO_TRY(rows);
    const proto::Membership members = raft::to_proto(driver_->core().members());
    CO_TRY_ASSIGN(OutgoingSnapshot taken, take_snapshot(std::move(*rows), members));
    const CheckpointInfo info{taken.at, taken.members, taken.stamp_ms};
    const Pace pace{&is_closing_, options_.checkpoints.reserve_bytes, 0};
    auto written = co_await write_checkpoint(control_, std::move(path), std::move(taken), pace);
    CO_TRY(written);
    co_return info;
}

// What the disk did to the store may be seen only when all of it is read: the next start does that.
void ReplicaImpl::suspect_store(const Error& error) {
    const bool is_of_disk = error.code == Code::kCorrupt || error.code == Code::kIo;
    if (!is_of_disk || !checkpoints_ || !gate_.is_open()) return;
    runtime::spawn(control_->executor, gate_, "meta suspicion", note_suspicion());
}

Task<void> ReplicaImpl::note_suspicion() {
    auto noted = co_await note_suspect(&control_->disk, dir_);
    if (!noted) LOG_WARN("meta", "the next start will not know of it: {}", noted.error().context);
}

}  // namespace hamster::meta
