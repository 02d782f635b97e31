#include "admin/operation.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <iterator>
#include <utility>

#include "admin/declare.h"
#include "admin/ops/access.h"
#include "admin/ops/alerts.h"
#include "admin/ops/backup.h"
#include "admin/ops/backups/backup_restore.h"
#include "admin/ops/backups/plans.h"
#include "admin/ops/backups/runs.h"
#include "admin/ops/backups/snapshots.h"
#include "admin/ops/buckets.h"
#include "admin/ops/chosen_pairs.h"
#include "admin/ops/compression.h"
#include "admin/ops/declare/apply.h"
#include "admin/ops/declare/export.h"
#include "admin/ops/disks/disks.h"
#include "admin/ops/encryption.h"
#include "admin/ops/feed/audit_export.h"
#include "admin/ops/feed/audit_reads.h"
#include "admin/ops/feed/events.h"
#include "admin/ops/feed/restore.h"
#include "admin/ops/feed/webhooks.h"
#include "admin/ops/join_tokens.h"
#include "admin/ops/layout.h"
#include "admin/ops/live/jobs.h"
#include "admin/ops/live/trace.h"
#include "admin/ops/losses.h"
#include "admin/ops/master_keys.h"
#include "admin/ops/members.h"
#include "admin/ops/metrics.h"
#include "admin/ops/object_lock.h"
#include "admin/ops/protection.h"
#include "admin/ops/publish.h"
#include "admin/ops/repair_plan.h"
#include "admin/ops/report.h"
#include "admin/ops/rotation.h"
#include "admin/ops/second_history.h"
#include "admin/ops/settings.h"
#include "admin/ops/site/consent.h"
#include "admin/ops/site/site_versions.h"
#include "admin/ops/site/sites.h"
#include "admin/ops/status.h"
#include "admin/ops/store_copies.h"
#include "admin/ops/transfer/import_iam.h"
#include "admin/ops/transfer/imports.h"
#include "admin/ops/transfer/remotes.h"
#include "admin/ops/transfer/replication.h"
#include "admin/ops/unsafe_objects.h"
#include "admin/ops/usage.h"
#include "admin/ops/user_keys.h"
#include "admin/ops/users.h"
#include "base/assert.h"
#include "iam/fault.h"

namespace hamster::admin {

using runtime::Task;

namespace {

// The files of admin/ops/ that declare operations, in the order of the OpenAPI document.
constexpr std::vector<Operation> (*kGroups[])() = {
    status_operations,         repair_plan_operations,
    copies_operations,         history_operations,
    disks_operations,          backup_operations,
    jobs_operations,           backup_plans_operations,
    backup_runs_operations,    backup_snapshots_operations,
    trace_operations,          report_operations,
    metrics_operations,        members_operations,
    join_tokens_operations,    layout_operations,
    unsafe_objects_operations, losses_operations,
    restore_operations,        buckets_operations,
    backup_restore_operations, publish_operations,
    locks_operations,          events_operations,
    audit_reads_operations,    users_operations,
    chosen_pairs_operations,   apply_operations,
    import_iam_operations,     user_keys_operations,
    usage_operations,          imports_operations,
    audit_export_operations,   webhooks_operations,
    site_versions_operations,  sites_operations,
    consent_operations,        remotes_operations,
    replication_operations,    access_operations,
    export_operations,         settings_operations,
    compression_operations,    encryption_operations,
    master_keys_operations,    rotation_operations,
    protection_operations,     alerts_operations};

}  // namespace

namespace declared {

Result<void> check_needs_no_socket(const Fields& given, const Fields& defaults) {
    for (std::size_t i = 0; i < given.size(); ++i) {
        const Field& field = given[i];
        if ((field.rules & kSetOnlyByControlSocket) == 0) continue;
        if (field.type->write(field.value) == field.type->write(defaults[i].value)) continue;
        return std::unexpected(socket_only_error(fmt::format("\"{}\"", field.name)));
    }
    return {};
}

Task<std::string> answer_as_text(const Operation* operation, const Call* node, void* answer) {
    auto write = [=] { return boost::json::serialize(operation->answer->write(answer)); };
    if (!operation->has(kLongResponse)) co_return write();
    std::string text =
        co_await runtime::run_blocking(&node->control->pool, write, runtime::WorkKind::kComputes);
    co_return text;
}

}  // namespace declared

Operation Operation::needs(std::string_view action) && {
    permission = action;
    return std::move(*this);
}

Operation Operation::logged_in_mode(std::string_view mode, std::string_view words,
                                    std::string_view argument, std::string_view more_words) && {
    audit_words.push_back({mode, words, argument, more_words});
    return std::move(*this);
}

Error socket_only_error(std::string_view what) {
    const iam::Fault fault(
        iam::kAccessDenied,
        fmt::format("{} is only for the control socket: run the command on a node, with -data-dir",
                    what));
    return fault.as_error();
}

std::span<const Operation> operations() {
    static const std::vector<Operation> all = [] {
        std::vector<Operation> joined;
        for (const auto group : kGroups) std::ranges::move(group(), std::back_inserter(joined));
        return joined;
    }();
    return all;
}

const Operation* operation_at(std::string_view path) {
    const auto found = std::ranges::find(operations(), path, &Operation::path);
    return found == operations().end() ? nullptr : &*found;
}

const Operation& operation_with(Operation::AnyHandler handler) {
    const auto found = std::ranges::find(operations(), handler, &Operation::handler);
    HAMSTER_ASSERT(found != operations().end());
    return *found;
}

}  // namespace hamster::admin
