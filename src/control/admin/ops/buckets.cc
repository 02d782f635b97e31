#include "admin/ops/buckets.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "admin/alerts/alerter.h"
#include "admin/declare.h"
#include "admin/dispatch.h"
#include "admin/ops/metadata_calls.h"
#include "base/encoding.h"
#include "base/units.h"
#include "feed/alerts/destination_change.h"
#include "feed/feed_consumers.h"
#include "meta/schema/expected_write.h"
#include "meta/schema/level.h"
#include "meta/schema/site_versions.h"
#include "meta/schema/undo_window.h"
#include "meta/view/bucket_settings.h"
#include "meta/view/site.h"
#include "meta/view/site_buckets.h"
#include "meta/view/usage.h"
#include "meta/view/write_times.h"
#include "s3/front/bucket_name.h"
#include "s3/ops/bucket/create_bucket.h"

namespace hamster::admin {

namespace buckets {
namespace {

constexpr std::size_t kBucketsAtOnce = 1000;

base::BucketId id_of(const proto::Bucket& bucket) {
    return base::BucketId::from_bytes(bucket.bucket_id()).value_or(base::BucketId{});
}

Result<proto::Bucket> find_bucket(const meta::View& view, const std::string& name) {
    TRY_ASSIGN(auto bucket, view.bucket(name));
    if (bucket) return std::move(*bucket);
    return meta::no_such_bucket(name, ". `hamster bucket list` shows all");
}

std::string versioning_word(proto::Versioning versioning) {
    if (versioning == proto::VERSIONING_NEVER) return "off";
    return versioning == proto::VERSIONING_ENABLED ? "on" : "suspended";
}

Result<BucketInfo> describe(const meta::View& view, const proto::Bucket& bucket,
                            std::uint64_t date_ms) {
    TRY_ASSIGN(const proto::BucketCounters counters, view.counters(id_of(bucket)));
    BucketInfo info{.name = bucket.name(),
                    .created = base::iso8601(view.display_date_of_stamp(bucket.created_ms())),
                    .versioning = versioning_word(bucket.versioning()),
                    .object_lock = bucket.has_lock(),
                    .objects = counters.objects(),
                    .versions = counters.versions(),
                    .bytes = counters.bytes()};
    const auto owner = base::UserId::from_bytes(bucket.owner()).value_or(base::UserId{});
    TRY_ASSIGN(info.owner, meta::name_of_owner(view, owner));
    TRY_ASSIGN(info.window, undo_window_of(view, bucket));
    TRY_ASSIGN(const meta::WriteTimes writes, meta::write_times_of(view, id_of(bucket), counters));
    if (writes.last_ms) {
        info.last_write = base::iso8601(*writes.last_ms);
        info.seconds_since_write = meta::saturating_earlier_ms(date_ms, *writes.last_ms) / 1000;
    }
    info.expected_write_seconds = writes.every_s;
    info.is_write_overdue = writes.is_overdue(date_ms);
    for (const meta::BucketSettingRow& row : meta::bucket_settings()) {
        // The setting for protection is only what was last asked for.
        if (!row.is_listed || row.kind == proto::BucketSetting::kProtection) continue;
        TRY_ASSIGN(const auto setting, view.setting(id_of(bucket), row.kind));
        if (setting) info.settings.emplace_back(row.name);
    }
    return info;
}

BucketPage empty_page(const NodeFacts& node) {
    return {.endpoint = node.s3_url, .region = node.region};
}

Result<BucketPage> read_page(const NodeFacts& node, const meta::View& view,
                             const BucketPageRequest& request, std::uint64_t date_ms) {
    std::vector<proto::Bucket> rows;
    if (request.bucket) {
        TRY_ASSIGN(rows.emplace_back(), find_bucket(view, *request.bucket));
    } else {
        TRY_ASSIGN(rows,
                   view.buckets(std::nullopt, "", request.after.value_or(""), kBucketsAtOnce));
    }
    BucketPage page = empty_page(node);
    for (const proto::Bucket& row : rows) {
        TRY_ASSIGN(page.buckets.emplace_back(), describe(view, row, date_ms));
    }
    if (rows.size() == kBucketsAtOnce) page.next = rows.back().name();
    return page;
}

// Owning a bucket gives access to it only to a user with the policy OwnBuckets. What a user with
// `is_of_account` creates belongs to root.
Result<std::string> id_of_owner(const meta::View& view, const std::string& name) {
    if (name == "root") return std::string(base::UserId{}.view());
    TRY_ASSIGN(const auto user, view.user_by_name(name));
    if (!user) return fail(Code::kNotFound, fmt::format("there is no user `{}`", name));
    if (!user->entity().lacks_own_buckets() && !user->entity().is_of_account())
        return user->user_id();
    return fail(
        Code::kInvalid,
        fmt::format("the user {} has no buckets of its own. Make the bucket without a user, "
                    "and give that one a policy for it: see `hamster help access`",
                    name));
}

// The window is set by a second command. What that would refuse must not leave a bucket behind that
// lacks the protection.
Result<void> check_new_window(const Call& node, const meta::View& view,
                              const NewBucketRequest& request) {
    const std::uint32_t days = request.protect_days;
    if (request.versioning == false)
        return fail(Code::kInvalid, "a protected bucket always has versioning");
    if (days > meta::kMaxProtectionDays) {
        return fail(Code::kInvalid,
                    fmt::format("an undo window has from 1 to {} days", meta::kMaxProtectionDays));
    }
    if (node.request_endpoint->caller() == nullptr) return {};
    TRY_ASSIGN(const proto::ClusterSettings settings, view.settings());
    const std::uint32_t least = settings.protects_new_buckets().days();
    const std::uint32_t most = std::max(least, meta::max_protection_days(settings));
    if (days >= least && days <= most) return {};
    return fail(
        Code::kInvalid,
        fmt::format("an undo window of {} than {} needs a shell on a node (the setting {})",
                    days < least ? "less" : "more", meta::days_text(days < least ? least : most),
                    days < least ? "protect-new-buckets" : "max-protection"));
}

struct Creation {
    proto::Command command;
    bool needs_versioning = false;  // a second command turns it on
};

Result<Creation> plan_creation(const Call& node, const meta::View& view,
                               const NewBucketRequest& request, const base::BucketId& id) {
    if (!s3::is_valid_new_bucket_name(request.bucket)) {
        return fail(Code::kInvalid, fmt::format("`{}` is no name for a bucket. {}", request.bucket,
                                                s3::kBucketNameRules));
    }
    if (request.object_lock && request.versioning == false)
        return fail(Code::kInvalid, "a bucket with object lock always has versioning");
    TRY_ASSIGN(const proto::Site site, meta::site_of(view));
    // Only buckets with versioning are copied from the first (primary) site to the second (replica)
    // site.
    const bool has_versioning = request.versioning.value_or(meta::is_first_site(site));

    proto::Bucket row;  // as root's: the caller's rights must not come from owning it
    row.set_name(request.bucket);
    row.set_bucket_id(std::string(id.view()));
    row.set_owner(std::string(base::UserId{}.view()));
    TRY(node.request_endpoint->authorize_for_bucket(view, row, "s3:CreateBucket"));
    if (has_versioning || request.object_lock) {
        TRY(node.request_endpoint->authorize_for_bucket(view, row, "s3:PutBucketVersioning"));
    }
    if (request.object_lock) {
        TRY(node.request_endpoint->authorize_for_bucket(view, row,
                                                        "s3:PutBucketObjectLockConfiguration"));
    }
    const std::string why(meta::why_read_only(site));
    if (!why.empty()) return fail(Code::kPrecondition, why);
    TRY_ASSIGN(const auto present, view.bucket(request.bucket));
    if (present)
        return fail(Code::kAlreadyExists, fmt::format("the bucket {} exists already", row.name()));

    Creation creation{.command = {}, .needs_versioning = has_versioning && !request.object_lock};
    TRY_ASSIGN(creation.command,
               s3::ops::plan_bucket_of_root(view, request.bucket, node.facts.region, id));
    proto::CreateBucket& create = *creation.command.mutable_create_bucket();
    TRY_ASSIGN(*create.mutable_owner(), id_of_owner(view, request.owner.value_or("root")));
    create.set_object_lock(request.object_lock);
    return creation;
}

std::string_view what_stays_in(const proto::Bucket& bucket) {
    if (bucket.has_lock())
        return ". Locked versions stay until their locks end: see `hamster retention report`";
    if (bucket.is_protected()) {
        return ". It is protected, so noncurrent versions stay for its undo window, unless "
               "`hamster "
               "erase` removes them. Delete markers count too";
    }
    return bucket.versioning() == proto::VERSIONING_NEVER
               ? ""
               : ". Noncurrent versions and delete markers count too";
}

Result<proto::Command> plan_deletion(const Call& node, const meta::View& view,
                                     const std::string& name) {
    TRY_ASSIGN(const proto::Bucket bucket, find_bucket(view, name));
    TRY(node.request_endpoint->authorize_for_bucket(view, bucket, "s3:DeleteBucket"));
    TRY_ASSIGN(const proto::Site site, meta::site_of(view));
    if (const std::string why(meta::why_read_only(site)); !why.empty()) {
        // As in S3, a second site lets its operator delete where `site allow -deletes` says so.
        TRY_ASSIGN(const proto::Allowance allowed, meta::allowance_of(view, id_of(bucket)));
        if (!meta::is_second_site(site) || !allowed.deletes() ||
            node.request_endpoint->caller() != nullptr)
            return fail(Code::kPrecondition, why);
    }
    TRY_ASSIGN(const proto::BucketCounters counters, view.counters(id_of(bucket)));
    if (counters.versions() > 0) {
        const bool has_versions = bucket.versioning() != proto::VERSIONING_NEVER;
        return fail(Code::kConflict,
                    fmt::format("the bucket {} holds {}, so it is not deleted. Empty it first, in "
                                "the console or with an S3 client{}",
                                name,
                                has_versions ? base::count_text(counters.versions(), "version")
                                             : base::count_text(counters.objects(), "object"),
                                what_stays_in(bucket)));
    }
    proto::Command command;
    command.mutable_delete_bucket()->set_bucket_id(bucket.bucket_id());
    return command;
}

// These commands are refused without an error text when they lose a race with another request.
runtime::Task<Result<void>> commit_or_explain(Call* node, proto::Command command) {
    CO_TRY_ASSIGN(const proto::Answer answer,
                  co_await node->changes()->propose(std::move(command)));
    if (answer.status() == proto::Answer::OK) co_return Result<void>{};
    if (!answer.detail().empty()) co_return fail(Code::kConflict, answer.detail());
    if (answer.status() == proto::Answer::TOO_MANY_BUCKETS)
        co_return fail(Code::kConflict, "the store or the owner has too many buckets");
    co_return fail(Code::kConflict, "the bucket has changed meanwhile: see `hamster bucket show`");
}

}  // namespace
}  // namespace buckets

runtime::Task<Result<BucketPage>> list_buckets(Call* node, BucketPageRequest request) {
    const std::uint64_t date_ms = node->metadata->date_now();
    return read_on_pool<BucketPage>(node, [node, request, date_ms](const meta::View& view) {
        return buckets::read_page(node->facts, view, request, date_ms);
    });
}

runtime::Task<Result<BucketPage>> create_bucket(Call* node, NewBucketRequest request) {
    if (request.protect_days > 0) {
        // The bucket gets an undo window too, so the caller also needs the permission to set one.
        const Operation* const protecting = operation_at("/v1/protection/set");
        CO_TRY(co_await node->request_endpoint->admit(protecting));
    }
    CO_TRY_ASSIGN(auto viewed, co_await node->metadata->view());
    if (request.protect_days > 0) {
        CO_TRY(buckets::check_new_window(*node, viewed, request));
    }
    std::array<std::byte, 16> random{};
    node->control->random.fill(random);
    const base::BucketId id{base::uuid_v7(node->metadata->cluster_time_now_ms(), random)};
    CO_TRY_ASSIGN(buckets::Creation creation, buckets::plan_creation(*node, viewed, request, id));
    node->waive_record();  // each command gets its own audit record
    if (request.dry_run) co_return buckets::empty_page(node->facts);
    auto made = co_await buckets::commit_or_explain(node, std::move(creation.command));
    CO_TRY(made);
    if (creation.needs_versioning) {
        proto::Command command;
        command.mutable_set_versioning()->set_bucket_id(std::string(id.view()));
        command.mutable_set_versioning()->set_versioning(proto::VERSIONING_ENABLED);
        made = co_await buckets::commit_or_explain(node, std::move(command));
        if (!made) co_return fail(made.error(), "the bucket is made, but without versioning");
    }
    if (request.protect_days > 0) {
        // From a shell, it replaces a longer default of the cluster at once.
        ProtectionRequest wanted{.bucket = request.bucket,
                                 .days = request.protect_days,
                                 .older = "expire",
                                 .at_once = node->request_endpoint->caller() == nullptr};
        const auto done = co_await set_protection(node, std::move(wanted));
        if (!done) co_return fail(done.error(), "the bucket is made, but without this undo window");
    }
    BucketPageRequest only{.bucket = request.bucket};
    co_return co_await list_buckets(node, std::move(only));
}

runtime::Task<Result<Nothing>> delete_bucket(Call* node, BucketToDelete request) {
    CO_TRY_ASSIGN(auto viewed, co_await node->metadata->view());
    CO_TRY_ASSIGN(proto::Command command, buckets::plan_deletion(*node, viewed, request.bucket));
    CO_TRY(co_await buckets::commit_or_explain(node, std::move(command)));
    co_return Nothing{};
}

runtime::Task<Result<ExpectedWrite>> set_expected_write(AlertCall* node, ExpectedWrite request) {
    if (request.every_seconds > meta::kLongestExpectedWriteS) {
        co_return fail(Code::kInvalid, "a write can be expected at most every 366 days");
    }
    CO_TRY_ASSIGN(const meta::View view, co_await node->metadata->view());
    CO_TRY_ASSIGN(const proto::Bucket bucket, buckets::find_bucket(view, request.bucket));
    CO_TRY(view.require_level(meta::kRecordsLastWriteFrom, "an expected write", Code::kConflict));
    proto::Command command;
    proto::PutBucketSetting& put = *command.mutable_put_bucket_setting();
    put.set_bucket_id(bucket.bucket_id());
    put.set_kind(proto::BucketSetting::kExpectedWrite);
    if (request.every_seconds != 0) {
        put.mutable_setting()->mutable_expected_write()->set_every_s(request.every_seconds);
    }
    CO_TRY(co_await feed::announce_expected_write(&node->feed->context(), node->attributing,
                                                  &command, node->alerter->own_destinations()));
    CO_TRY(co_await buckets::commit_or_explain(node, std::move(command)));
    co_return request;
}

std::vector<Operation> buckets_operations() {
    return {
        declare_operation("ListBuckets", "POST /v1/buckets",
                          kReads | kLongResponse | kRefusedWhileStarting, list_buckets,
                          "List buckets, and say where applications reach them"),
        declare_operation("CreateBucket", "POST /v1/buckets/create",
                          kAuditedChange | kRefusedWhileStarting, create_bucket,
                          "Make a bucket, with your rights in S3")
            .with_audit_text("created the bucket {}"),
        declare_operation("DeleteBucket", "POST /v1/buckets/delete",
                          kAuditedChange | kRefusedWhileStarting, delete_bucket,
                          "Delete an empty bucket, with your rights in S3")
            .with_audit_text("deleted the bucket {}"),
        declare_operation("SetExpectedWrite", "POST /v1/buckets/expect",
                          kAuditedChange | kRefusedWhileStarting, set_expected_write,
                          "Say how often a bucket expects a write, so that silence is an alarm")
            .with_audit_text("set the expected write of the bucket {}"),
    };
}

}  // namespace hamster::admin
