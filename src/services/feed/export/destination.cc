#include "feed/export/destination.h"

#include <fmt/format.h>

#include <utility>

#include "feed/export/audit_file.h"
#include "feed/export/own_bucket.h"
#include "feed/target_secrets.h"
#include "feed/webhooks/address.h"
#include "meta/schema/object_lock.h"

namespace hamster::feed {

using runtime::Task;
using runtime::Time;

std::string place_of_export(const proto::FeedTarget& target) {
    const proto::AuditExport& to = target.audit_export();
    return fmt::format("s3://{}/{} {}", to.bucket(), to.prefix(),
                       target.url().empty() ? "in this cluster" : "at " + target.url());
}

bool is_same_place(const proto::FeedTarget& one, const proto::FeedTarget& other) {
    return place_of_export(one) == place_of_export(other);
}

Destination::Destination(const Context* context, proto::FeedTarget target,
                         const crypto::Key256& seed, std::optional<s3client::Store> store)
    : context_(context), target_(std::move(target)), key_(seed) {
    if (!store) return;
    store->finds_region = false;  // the target keeps it: wanted_region()
    http::ClientOptions options;
    options.proxies = context->options.proxies;
    options.ca_pem = target_.ca();
    options.guard = refuse_link_local;
    options.can_abort = true;
    client_ =
        std::make_unique<s3client::Client>(context->control, std::move(*store), std::move(options));
}

void Destination::abort() {
    if (client_) client_->abort();
}

std::unexpected<Error> Destination::refusal(std::string_view why) const {
    return fail(Code::kPrecondition, fmt::format("{}: {}", place_of_export(target_), why));
}

Task<Result<proto::ObjectLock>> Destination::lock_of_files(Time deadline) {
    const proto::AuditExport& to = target_.audit_export();
    auto asking = client_ ? client_->lock_of(to.bucket(), deadline)
                          : lock_of_own_bucket(context_, to.bucket());
    const auto asked = co_await std::move(asking);
    if (!asked) {
        wanted_region_ = asked.error().region;
        co_return refusal("its object lock cannot be read: " + asked.error().text());
    }
    const std::optional<proto::ObjectLock>& of_bucket = *asked;
    if (!of_bucket) {
        co_return refusal("the bucket has no object lock. Make one that has, and export to that");
    }
    if (to.has_lock()) co_return to.lock();
    if (of_bucket->mode() == proto::RETENTION_NONE) {
        co_return refusal(
            "files would not be locked, because the bucket has no default retention. Give it one, "
            "or name a retention for the export (-retain)");
    }
    co_return *of_bucket;
}

Task<s3client::Outcome<>> Destination::put(s3client::Put put, Time deadline) {
    constexpr unsigned kNotImplemented = 501;
    auto putting = client_ ? client_->put(put, deadline) : put_into_own_bucket(context_, put);
    auto done = co_await std::move(putting);
    if (done || !client_ || done.error().status != kNotImplemented) co_return done;
    // Not every store knows the condition. The bucket has versions, and the bytes are the same.
    put.only_if_new = false;
    done = co_await client_->put(std::move(put), deadline);
    co_return done;
}

Task<Result<proto::ObjectLock>> Destination::write(std::string name, std::string bytes,
                                                   Time deadline) {
    constexpr unsigned kIsThere = 412;
    auto lock = co_await lock_of_files(deadline);
    CO_TRY(lock);
    const proto::AuditExport& to = target_.audit_export();
    s3client::Put file{
        .bucket = to.bucket(),
        .key = to.prefix() + name,
        .body = std::move(bytes),
        .content_type = name.ends_with(kAuditFileEnding) ? "application/x-ndjson" : "text/plain",
        .only_if_new = true};
    if (to.has_lock()) {
        meta::Replica& times = *context_->metadata;
        file.retention = meta::default_retention(
            to.lock(), client_ ? times.clocks_now() : times.retention_now());
    }
    const auto done = co_await put(std::move(file), deadline);
    if (done || done.error().status == kIsThere) co_return lock;
    co_return refusal("a file cannot be written: " + done.error().text());
}

Result<std::shared_ptr<Destination>> Destinations::open(const proto::FeedTarget& target) {
    TRY_ASSIGN(const proto::TargetSecrets secrets, open_secrets(*context_->secrets, target));
    return open(target, secrets);
}

Result<std::shared_ptr<Destination>> Destinations::open(const proto::FeedTarget& target,
                                                        const proto::TargetSecrets& secrets) {
    if (is_aborted_) return fail(Code::kUnavailable, "the node stops");
    const auto seed = crypto::Key256::from_bytes(base::as_bytes(secrets.signing_key()));
    if (!seed) return fail(Code::kCorrupt, "the signing key of the audit export is damaged");
    std::optional<s3client::Store> store;
    if (!target.url().empty()) {
        TRY(jobs::check_egress_gate(context_->egress_gate));
        const proto::AuditExport& to = target.audit_export();
        TRY_ASSIGN(const http::Url url, http::parse_url(target.url()));
        store = s3client::Store{url.origin,
                                {to.access_key_id(), secrets.secret_access_key(), to.region()},
                                to.is_virtual_hosted()};
    }
    auto destination = std::make_shared<Destination>(context_, target, *seed, std::move(store));
    std::erase_if(opened_, [](const auto& one) { return one.expired(); });
    opened_.emplace_back(destination);
    return destination;
}

void Destinations::abort() {
    is_aborted_ = true;
    for (const auto& one : opened_) {
        if (const auto destination = one.lock()) destination->abort();
    }
}

}  // namespace hamster::feed
