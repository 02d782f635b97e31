#include "meta/buckets/lock_refusal.h"

#include <fmt/format.h>

#include "meta/schema/object_lock.h"
#include "meta/system/system_rows.h"

namespace hamster::meta {

namespace {

// Answers are stored, so replicas must agree on their text.
constexpr std::uint32_t kExplainsLockLagFrom = 21;

}  // namespace

CommandResult refuse_locked(const Txn& txn, const proto::Version& version) {
    if (has_legal_hold(version)) return refuse(proto::Answer::OBJECT_LOCKED);
    return refuse_retained(txn, version.retention().until_ms());
}

CommandResult refuse_retained(const Txn& txn, std::uint64_t until_ms) {
    // Unlike the date, this time does not stay ahead after a wrong clock has been corrected.
    const std::uint64_t now_ms = txn.retention_start_ms();
    if (until_ms > now_ms) return refuse(proto::Answer::OBJECT_LOCKED);
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    if (level < kExplainsLockLagFrom) return refuse(proto::Answer::OBJECT_LOCKED);
    const std::uint64_t lag_s = (saturating_earlier_ms(now_ms, txn.lock_ms()) + 999) / 1000;
    return refuse(proto::Answer::OBJECT_LOCKED,
                  fmt::format("The version is still protected by object lock, although its "
                              "retention date has passed. Locks expire by the lock clock, which "
                              "is {} s behind, for example because the store was off. Wait, or "
                              "check the clocks and run `hamster accept-time` on a node.",
                              lag_s));
}

}  // namespace hamster::meta
