// One-line builders of the commands of a restore, for tests.
#pragma once

#include "meta/testing/scene.h"
#include "meta/view/restores.h"

namespace hamster::meta::testing {

inline Command begin_restore(const std::string& bucket, std::uint64_t to_ms,
                             const std::string& prefix = "") {
    Command command;
    command.mutable_begin_restore()->set_bucket_id(bucket);
    command.mutable_begin_restore()->set_to_ms(to_ms);
    command.mutable_begin_restore()->set_prefix(prefix);
    return command;
}
inline Command stop_restore(const proto::Restore& restore) {
    Command command;
    command.mutable_stop_restore()->set_bucket_id(restore.bucket_id());
    command.mutable_stop_restore()->set_id(restore.id());
    return command;
}
// Empty if the bucket has none, or it cannot be read.
inline proto::Restore restore_in(const View& view, const std::string& bucket) {
    const auto found = last_restore(view, as_id<BucketId>(bucket));
    return found.value_or(std::nullopt).value_or(proto::Restore());
}
// Of one key, as it is in `view`: it gets this version back, or without one a delete marker.
inline Command step_restore(const View& view, const std::string& bucket, const std::string& key,
                            const std::string& version_id) {
    const proto::Restore restore = restore_in(view, bucket);
    const auto newest = view.newest(as_id<BucketId>(bucket), key).value_or(std::nullopt);
    Command command;
    proto::StepRestore& step = *command.mutable_step_restore();
    step.set_bucket_id(bucket);
    step.set_id(restore.id());
    step.set_after(restore.done_to());
    step.set_done_to(key);
    proto::StepRestore::Key& one = *step.add_keys();
    one.set_key(key);
    one.set_outcome(version_id.empty() ? proto::Restore::DELETED : proto::Restore::RESTORED);
    if (newest) one.set_newest(place_of(*newest));
    one.set_version_id(version_id);
    return command;
}

}  // namespace hamster::meta::testing
