#include "meta/view/window_history.h"

#include <algorithm>
#include <utility>

#include "meta/schema/past_values.h"
#include "meta/schema/site_versions.h"
#include "meta/schema/undo_window.h"
#include "meta/view/bucket_settings.h"
#include "meta/view/undo_windows.h"
#include "meta/view/version_walk.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

namespace window_history {
namespace {

Result<std::string> present_value(const View& view, const BucketId& bucket, std::uint32_t kind) {
    if (kind == kObjectLockChange) {
        TRY_ASSIGN(const proto::BucketCounters counters, view.counters(bucket));
        return counters.lock().SerializeAsString();
    }
    TRY_ASSIGN(auto setting, view.setting(bucket, bucket_setting(kind).kind));
    return encoded_as_requested(std::move(setting).value_or(proto::BucketSetting()));
}

// A row that cannot be parsed must not keep the objects from being restored.
Result<proto::PastValues> past_of(const View& view, const BucketId& bucket,
                                  const proto::UndoWindow::Change& change) {
    TRY_ASSIGN(const auto bytes, view.rows().get(past_settings_row(bucket, change.kind())));
    proto::PastValues past;
    if (bytes && !past.ParseFromString(*bytes)) past.Clear();
    if (change.at_ms() > last_change_ms(past)) add_unknown_value(change.at_ms(), &past);
    return past;
}

}  // namespace
}  // namespace window_history

std::string encoded_as_requested(proto::BucketSetting setting) {
    if (!setting.has_replication()) return setting.SerializeAsString();
    proto::Replication& rules = *setting.mutable_replication();
    rules = without_site_rule(std::move(rules));
    for (proto::Replication::Rule& rule : *rules.mutable_rules()) {
        rule.clear_link();
        rule.clear_since_ms();
    }
    return rules.rules().empty() ? std::string() : setting.SerializeAsString();
}

Result<std::vector<SettingHistory>> settings_changed_since(const View& view, const BucketId& bucket,
                                                           std::uint64_t then_ms,
                                                           std::uint64_t now_ms) {
    std::vector<SettingHistory> changed;
    TRY_ASSIGN(const auto window, undo_window_of(view, bucket));
    if (!window) return changed;
    for (const proto::UndoWindow::Change& change : window->changes()) {
        const std::uint32_t kind = change.kind();
        const bool is_restorable = kind == kObjectLockChange || is_restorable_setting(kind);
        if (change.at_ms() <= then_ms || !is_restorable) continue;
        TRY_ASSIGN(const std::string present, window_history::present_value(view, bucket, kind));
        TRY_ASSIGN(const proto::PastValues past, window_history::past_of(view, bucket, change));
        SettingHistory one{.kind = kind,
                           .changed_ms = change.at_ms(),
                           .then = value_at(past, then_ms, present),
                           .now = value_at(past, now_ms, present).value_or(present)};
        if (one.then != one.now) changed.push_back(std::move(one));
    }
    std::ranges::sort(changed, {}, &SettingHistory::kind);
    return changed;
}

Result<void> visit_versions(const View& view, const BucketId& bucket, const std::string& key,
                            const std::optional<VersionId>& after,
                            const std::function<bool(const VersionEntry&)>& visit) {
    VersionWalk walk(view.rows(), bucket, key);
    const std::string first = version_prefix(bucket, key);
    const std::string end = after_prefix(first);
    walk.rows().seek(first);
    if (after) {
        TRY(walk.resume(key, *after));
    }
    for (;;) {
        TRY_ASSIGN(const auto entry, walk.next(end));
        if (!entry || !visit(*entry)) return {};
    }
}

}  // namespace hamster::meta
