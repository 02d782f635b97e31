#include "admin/ops/store_copies.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "admin/alerts/alerter.h"
#include "admin/backend.h"
#include "admin/declare.h"
#include "admin/ops/metadata_calls.h"
#include "backup/open_repository.h"
#include "backup/places/folder.h"
#include "base/node_names.h"
#include "cluster/identity/copy_guard.h"
#include "feed/export/unsent_records.h"
#include "meta/schema/feed.h"
#include "meta/view/backup_plans.h"
#include "meta/view/fencing_tokens.h"

namespace hamster::admin {

using runtime::Task;

namespace {

// How long the alarm lasts after the last refusal.
constexpr std::uint64_t kSecondSenderAlarmMs = 10 * meta::kFencingTokenRefusalEveryMs;
constexpr runtime::Micros kMemberConfirmsWithin = std::chrono::seconds(5);

// After this command, each receiver of replicas accepts this cluster in place of the sender that it
// last had.
Task<Result<void>> commit_move(ClusterCall* node) {
    CO_TRY_ASSIGN(const auto view, co_await node->metadata->view());
    CO_TRY_ASSIGN(auto move, meta::put_move_fencing_token(view, node->control->random.next()));
    // Not through changes(), which adds the caller: this command names none in the audit log, so
    // the operation must get a record of its own.
    CO_TRY(co_await node->metadata->propose(std::move(move)));
    co_return Result<void>{};
}

Task<std::vector<std::string>> tell_members_of_move(cluster::Cluster* cluster) {
    const std::vector<base::NodeId> others = cluster->links().others();
    std::vector<Task<Result<std::string>>> calls;
    calls.reserve(others.size());
    for (const base::NodeId& other : others) {
        calls.push_back(
            cluster->links().call(other, cluster::kConfirmMove, "", kMemberConfirmsWithin));
    }
    const auto answers = co_await runtime::when_all(std::move(calls));
    std::vector<std::string> not_told;
    for (std::size_t at = 0; at < others.size(); ++at) {
        if (answers[at]) continue;
        const Error& error = answers[at].error();
        not_told.push_back(cluster->roster().name_of(others[at]) + ": " +
                           (error.code == Code::kUnavailable
                                ? "it was not reached"
                                : base::with_node_names(error.context)));
    }
    co_return not_told;
}

Result<std::vector<std::string>> paused_restored_buckets(const meta::View& view) {
    constexpr std::size_t kMostNamed = 100;
    TRY_ASSIGN(const auto buckets, view.buckets(std::nullopt, "", "", SIZE_MAX));
    std::vector<std::string> names;
    for (const proto::Bucket& bucket : buckets) {
        // `lifecycle_rests` says that its lifecycle rules are paused.
        if (bucket.restored().is_done() && bucket.lifecycle_rests() && names.size() < kMostNamed) {
            names.push_back(bucket.name());
        }
    }
    return names;
}

Result<std::vector<std::string>> destinations_of_backups(const meta::View& view) {
    TRY_ASSIGN(const auto backups, meta::backup_plans(view));
    std::vector<std::string> lines;
    for (const meta::BackupPlanEntry& entry : backups) {
        if (entry.plan.lacks_settings() && entry.plan.sealed_secrets().empty()) continue;
        lines.push_back(fmt::format("The backup {} writes to {}", entry.plan.name(),
                                    backup::text_of(entry.plan.place())));
    }
    return lines;
}

Task<Result<void>> probe_backup_folder(const transfer::Context* context, std::string path) {
    CO_TRY_ASSIGN(const auto folder, co_await backup::places::open_folder(context, path));
    using enum restic::FileType;
    constexpr std::array kWrittenByRuns{kLock, kPack, kIndex, kSnapshot};
    for (const restic::FileType type : kWrittenByRuns) {
        CO_TRY(co_await folder->allows_removal(type));
    }
    co_return Result<void>{};
}

// A restore only reads its repository, which may belong to the user of another machine. A disk that
// is absent is no failure here, because the disks of a rotation are absent most of the time.
Task<Result<std::vector<std::string>>> unwritable_backups(TransferCall* node) {
    CO_TRY_ASSIGN(const auto backups, co_await read_on_pool<std::vector<meta::BackupPlanEntry>>(
                                          node, meta::backup_plans));
    std::vector<std::string> lines;
    for (const meta::BackupPlanEntry& entry : backups) {
        const proto::BackupPlan& plan = entry.plan;
        if (plan.place().has_store() || plan.node_id() != node->facts.node.view()) continue;
        const auto probed = co_await probe_backup_folder(node->transfers, plan.place().folder());
        if (probed || probed.error().code != Code::kDenied) continue;
        lines.push_back(
            fmt::format("The backup {} cannot write: {}", plan.name(), probed.error().context));
    }
    co_return lines;
}

// Ends the pause of what a restore from a backup has brought back, and says what still waits.
Task<Result<void>> resume_restored(ClusterCall* node, ConfirmedMove* answer) {
    CO_TRY_ASSIGN(const auto before,
                  co_await read_on_pool<std::vector<RestoredSender>>(node, restored_senders));
    if (std::ranges::any_of(before, &RestoredSender::paused)) {
        proto::Command command;
        command.mutable_resume_senders();
        // As in commit_move(), the operation gets a record of its own.
        CO_TRY_ASSIGN(const auto resumed, co_await node->metadata->propose(std::move(command)));
        if (resumed.status() != proto::Answer::OK)
            co_return fail(Code::kConflict, resumed.detail());
    }
    for (RestoredSender sender : before) {
        sender.paused = false;
        if (!sender.missing.empty()) answer->lacking_secrets.push_back(std::move(sender));
    }
    CO_TRY_ASSIGN(answer->backups,
                  co_await read_on_pool<std::vector<std::string>>(node, destinations_of_backups));
    CO_TRY_ASSIGN(answer->paused_buckets,
                  co_await read_on_pool<std::vector<std::string>>(node, paused_restored_buckets));
    co_return Result<void>{};
}

}  // namespace

std::optional<CopyStatus> copy_status(const Backend& node, const NodeStatus& status) {
    // The provenance says whether the node runs on its original data directory or on a copy. An
    // "isolated" copy talks only to other such copies.
    const rpc::Provenance provenance = node.cluster->copy_guard()->provenance();
    if (provenance == rpc::Provenance::kOriginal) return std::nullopt;
    CopyStatus copy{.isolated = provenance == rpc::Provenance::kIsolated};
    const auto is_webhook = [](const TargetStatus& target) {
        return target.name != meta::kAuditExport;
    };
    const bool has_second_site = status.site && !status.site->peer_url.empty();
    // Links replicate buckets to remote stores, and a second site is a replica of the cluster.
    if (!status.links.empty() || has_second_site) copy.held_back.emplace_back("replicas");
    if (std::ranges::any_of(status.targets, is_webhook)) copy.held_back.emplace_back("events");
    if (feed::exports_elsewhere(node.metadata->local_view()).value_or(false))
        copy.held_back.emplace_back("audit files");
    if (!status.backups.empty()) copy.held_back.emplace_back("backups");
    if (node.alerter->has_destinations()) copy.held_back.emplace_back("alerts");
    if (status.running_import) copy.held_back.emplace_back("an import");
    for (std::string& work : node.reconciler->held_back())
        copy.held_back.push_back(std::move(work));
    return copy;
}

Result<std::optional<std::string>> note_on_paused_buckets(const meta::View& view) {
    constexpr std::size_t kMostInNote = 5;
    TRY_ASSIGN(std::vector<std::string> names, paused_restored_buckets(view));
    if (names.empty()) return std::nullopt;
    if (names.size() > kMostInNote) {
        names.resize(kMostInNote);
        names.emplace_back("and more");
    }
    return fmt::format(
        "nothing expires in these restored buckets until you run `hamster import wake BUCKET`: {}",
        fmt::join(names, ", "));
}

Result<std::vector<SecondSender>> second_senders(const meta::View& view, std::uint64_t now_ms) {
    std::vector<SecondSender> found;
    for (const std::string_view kind : {meta::kSentFencingToken, meta::kReceivedFencingToken}) {
        TRY_ASSIGN(const auto fencing_tokens, meta::fencing_tokens_of_kind(view, kind));
        for (const proto::FencingToken& fencing_token : fencing_tokens) {
            if (fencing_token.refused_ms() == 0 ||
                fencing_token.refused_ms() + kSecondSenderAlarmMs < now_ms)
                continue;
            found.push_back(
                {.is_this_store = kind == meta::kSentFencingToken, .peer = fencing_token.peer()});
        }
    }
    return found;
}

Task<Result<ConfirmedMove>> confirm_move(TransferCall* node, Nothing /*request*/) {
    cluster::CopyGuard* const guard = node->cluster->copy_guard();
    CO_TRY(guard->may_confirm());
    const rpc::Provenance before = guard->provenance();
    const auto committed = co_await commit_move(node);
    // An isolated member may have no leader until its isolation ends, so there a failed commit is
    // no error.
    if (before != rpc::Provenance::kIsolated || !node->cluster->links().has_others()) {
        CO_TRY(committed);
    }
    ConfirmedMove answer{.was_copy = before != rpc::Provenance::kOriginal};
    answer.node = node->facts.name;
    // Without a leader nothing can be read. The alarm then stays, and asks for this command again.
    if (committed) {
        CO_TRY(co_await resume_restored(node, &answer));
    }
    // Notify the others first: isolated ones would not accept this node's requests afterwards.
    if (answer.was_copy) answer.not_told = co_await tell_members_of_move(node->cluster);
    CO_TRY(co_await guard->confirm_move());
    if (committed) {
        CO_TRY_ASSIGN(answer.unwritable, co_await unwritable_backups(node));
    }
    co_return answer;
}

std::vector<Operation> copies_operations() {
    return {
        declare_operation("ConfirmMove", "POST /v1/confirm-move",
                          kAuditedChange | kRefusedWhileStarting, confirm_move,
                          "Say that this store takes the place of the one that it was copied from")
            .with_audit_text("confirmed that this store takes the place of the original"),
    };
}

}  // namespace hamster::admin
