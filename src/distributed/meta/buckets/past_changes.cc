#include "meta/buckets/past_changes.h"

#include <algorithm>
#include <utility>

#include "meta/buckets/protection.h"
#include "meta/schema/attributes.h"
#include "meta/schema/level.h"
#include "meta/schema/past_values.h"
#include "meta/schema/undo_window.h"
#include "meta/system/system_rows.h"
#include "meta/view/bucket_settings.h"

namespace hamster::meta {

Result<void> record_setting_change(Txn& txn, const BucketId& bucket, std::uint32_t kind,
                                   std::string before, const proto::Caller& caller) {
    TRY_ASSIGN(proto::UndoWindow window, load_undo_window(txn, bucket));
    auto& changes = *window.mutable_changes();
    const auto known = std::ranges::find(changes, kind, &proto::UndoWindow::Change::kind);
    proto::UndoWindow::Change& change = known == changes.end() ? *changes.Add() : *known;
    const std::uint64_t previous_ms = change.at_ms();
    change.set_kind(kind);
    change.set_at_ms(txn.stamp_ms());
    txn.put(undo_window_row(bucket), window);

    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    const bool is_restorable = kind == kObjectLockChange || is_restorable_setting(kind);
    if (level < kCoversSettingsFrom || !is_restorable) return {};
    const std::string row = past_settings_row(bucket, kind);
    TRY_ASSIGN(const auto stored, txn.get(row));
    proto::PastValues past;
    // A row that cannot be parsed must not keep a setting from being corrected.
    if (stored && !past.ParseFromString(*stored)) past.Clear();
    // Below format level 21, a change left only its stamp.
    if (previous_ms > last_change_ms(past)) add_unknown_value(previous_ms, &past);
    TRY_ASSIGN(const std::uint64_t horizon_ms, horizon_stamp_of(txn, bucket, window));
    forget_past_values(horizon_ms, &past);
    const bool uses_reserve = is_from_shell(caller) || caller.cause() == proto::CAUSE_RESTORE;
    add_past_value(std::move(before), txn.stamp_ms(),
                   uses_reserve ? kMaxPastSettingReserveBytes : kMaxPastSettingBytes, &past);
    txn.put(row, past);
    return {};
}

Result<void> record_attribute_change(Txn& txn, const BucketId& bucket,
                                     const proto::Attributes& before, proto::Version* version) {
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    if (level < kCoversSettingsFrom) return {};
    std::string encoded = before.SerializeAsString();
    const bool is_same = encoded == attributes_of(*version).SerializeAsString();
    // Setting the same tags again advances Version.changed too. So the first such write is
    // recorded: without a `past`, it would look like a change made at level 20, whose earlier value
    // is unknown.
    if (is_same && version->has_past()) return {};
    TRY_ASSIGN(proto::UndoWindow window, load_undo_window(txn, bucket));
    const std::uint64_t previous_ms = std::min(version->changed().tags_ms(), txn.stamp_ms());
    if (!version->has_past() && previous_ms > window.since_ms()) {
        add_unknown_value(previous_ms, version->mutable_past());
    }
    TRY_ASSIGN(const std::uint64_t horizon_ms, horizon_stamp_of(txn, bucket, window));
    forget_past_values(horizon_ms, version->mutable_past());
    add_past_value(std::move(encoded), txn.stamp_ms(), kMaxPastAttributesBytes,
                   version->mutable_past());
    if (is_same) return {};
    window.set_attributes_set_ms(txn.stamp_ms());
    txn.put(undo_window_row(bucket), window);
    return {};
}

void erase_past_settings(Txn& txn, const BucketId& bucket) {
    txn.erase(past_settings_row(bucket, kObjectLockChange));
    for (const BucketSettingRow& row : bucket_settings()) {
        txn.erase(past_settings_row(bucket, static_cast<std::uint32_t>(row.kind)));
    }
}

}  // namespace hamster::meta
