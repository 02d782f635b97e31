#include "node/history/restorer.h"

#include "access/root_only.h"
#include "meta/schema/origin.h"

namespace hamster::node {

using proto::Answer;
using proto::Command;
using runtime::Task;

namespace {

constexpr int kMostLayoutChanges = 5;  // while one body is committed

std::string root_as_owner() { return std::string(base::UserId{}.view()); }

Result<void> outcome_of(const Answer& answer) {
    if (answer.status() == Answer::OK || answer.status() == Answer::ALREADY_THERE) return {};
    const bool is_overtaken = answer.status() == Answer::PRECONDITION_FAILED ||
                              answer.status() == Answer::VERSION_DIFFERS;
    return fail(is_overtaken ? Code::kConflict : Code::kPrecondition,
                fmt::format("the store refuses it ({}) {}", Answer::Status_Name(answer.status()),
                            answer.detail()));
}

proto::PutObject put_of(const OtherVersion& one, const RestorePlan& plan, const proto::Bucket& to) {
    const bool is_in_place = plan.kind == RestorePlan::Kind::kInPlace;
    const proto::Version& version = one.version;
    proto::PutObject put;
    put.set_bucket_id(to.bucket_id());
    put.set_key(one.key);
    *put.mutable_version() = version;
    meta::clear_history(put.mutable_version());
    put.mutable_version()->clear_acl();
    if (!is_in_place) put.mutable_version()->set_owner(root_as_owner());
    if (plan.is_key_unused) put.mutable_precondition()->set_if_none_match_any(true);
    proto::TransferInfo& transfer_info = *put.mutable_transfer_info();
    transfer_info.mutable_origin()->set_version(is_in_place ? meta::shown_id_of(version)
                                                            : recovery_id_of(version));
    transfer_info.mutable_origin()->set_source(meta::kRestoredSource);
    transfer_info.set_modified_ms(version.modified_ms());
    transfer_info.set_etag(version.etag());
    if (version.has_checksum()) *transfer_info.mutable_checksum() = version.checksum();
    transfer_info.set_newer(one.newer);
    return put;
}

}  // namespace

Task<Result<Answer>> HistoryRestorer::propose(Command command) {
    *command.mutable_caller() = caller_;
    return node_->metadata->propose(std::move(command));
}

Task<Result<void>> HistoryRestorer::commit(Command command) {
    CO_TRY_ASSIGN(const auto answer, co_await propose(std::move(command)));
    co_return outcome_of(answer);
}

Task<Result<proto::Bucket>> HistoryRestorer::bucket_named(std::string name) {
    CO_TRY_ASSIGN(const auto view, co_await node_->metadata->view());
    co_return view.existing_bucket(name);
}

Task<Result<void>> HistoryRestorer::create_bucket(proto::Bucket like) {
    const std::string id(node_->control->random.id<base::BucketId>().view());
    Command command;
    proto::CreateBucket& create = *command.mutable_create_bucket();
    create.set_name(like.name());
    create.set_bucket_id(id);
    create.set_owner(like.owner());
    create.set_region(like.region());
    create.set_object_lock(like.has_lock());
    if (const auto old = base::BucketId::from_bytes(like.bucket_id())) {
        CO_TRY_ASSIGN(const auto setting,
                      sources_.rows.setting(*old, proto::BucketSetting::kEncryption));
        if (setting) *create.add_settings() = *setting;
    }
    const auto made = co_await commit(command);
    if (!made || like.versioning() == proto::VERSIONING_NEVER) co_return made;
    if (like.has_lock()) {
        command.mutable_set_object_lock()->set_bucket_id(id);
        *command.mutable_set_object_lock()->mutable_lock() = like.lock();
    } else {
        command.mutable_set_versioning()->set_bucket_id(id);
        command.mutable_set_versioning()->set_versioning(like.versioning());
    }
    co_return co_await commit(std::move(command));
}

// A recovery bucket takes the versions that cannot go back to their keys. It always has object
// lock, which also keeps its versioning on.
Task<Result<proto::Bucket>> HistoryRestorer::recovery_bucket(proto::Bucket of) {
    const std::string name = recovery_bucket_of(of);
    auto bucket = co_await bucket_named(name);
    if (!bucket && bucket.error().code == Code::kNotFound) {
        proto::Bucket like;
        like.set_name(name);
        like.set_owner(root_as_owner());
        like.set_region(of.region());
        like.mutable_lock();
        CO_TRY(co_await create_bucket(std::move(like)));
        bucket = co_await bucket_named(name);
    }
    CO_TRY(bucket);
    const auto id = base::BucketId::from_bytes(bucket->bucket_id()).value_or(base::BucketId{});
    CO_TRY_ASSIGN(const auto policy,
                  node_->metadata->local_view().setting(id, proto::BucketSetting::kPolicy));
    const std::string closed = access::root_only_policy(name);
    if (bucket->owner() != root_as_owner() || (policy && policy->policy().document() != closed)) {
        co_return fail(
            Code::kPrecondition,
            name + " must belong to root, and have no policy of yours: others could read it");
    }
    if (policy) co_return bucket;
    Command command;
    proto::PutBucketSetting& put = *command.mutable_put_bucket_setting();
    put.set_bucket_id(bucket->bucket_id());
    put.set_kind(proto::BucketSetting::kPolicy);
    put.mutable_setting()->mutable_policy()->set_document(closed);
    CO_TRY(co_await commit(std::move(command)));
    co_return bucket;
}

Task<Result<void>> HistoryRestorer::restore_locks(OtherVersion one, RestorePlan plan) {
    CO_TRY_ASSIGN(const auto bucket, co_await bucket_named(one.bucket.name()));
    const auto about_version = [&](auto* put) {
        put->set_bucket_id(bucket.bucket_id());
        put->set_key(one.key);
        put->set_version_id(std::string(meta::name_of(one.version).view()));
        return put;
    };
    Command command;
    Result<void> done;
    if (plan.sets_hold) {
        about_version(command.mutable_put_legal_hold())->set_is_on(true);
        done = co_await commit(command);
    }
    if (!done || !plan.extends_retention) co_return done;
    *about_version(command.mutable_put_retention())->mutable_retention() = one.version.retention();
    co_return co_await commit(std::move(command));
}

// Copies the blob (the stored data) `named`, and returns the id of the new one. If the layout,
// which assigns shards to disks, has changed meanwhile, the shards follow it before the next try.
Task<Result<std::string>> HistoryRestorer::stage_part(proto::PutPart put, base::BlobId named) {
    auto body = co_await copy_body(node_, job_, &sources_, named);
    for (int tries = 0;; ++tries) {
        CO_TRY(body);
        const proto::NewBlob blob = body->blob.value_or(proto::NewBlob());
        Command command;
        *command.mutable_put_part() = put;
        command.mutable_put_part()->mutable_part()->set_blob_id(blob.blob_id());
        *command.mutable_put_part()->add_new_blobs() = blob;
        CO_TRY_ASSIGN(const auto answer, co_await propose(std::move(command)));
        if (answer.status() == Answer::LAYOUT_CHANGED && tries < kMostLayoutChanges) {
            body = co_await node_->data_path->follow_layout(*body);
            continue;
        }
        if (answer.status() != Answer::OK) co_await node_->data_path->discard(*body);
        CO_TRY(outcome_of(answer));
        co_return blob.blob_id();
    }
}

// A blob must be committed within an hour, and a large object takes longer to copy. So an upload
// holds each blob until the version shares it.
Task<Result<void>> HistoryRestorer::stage_parts(proto::PutObject* put, std::string upload) {
    Command command;
    proto::Upload& begun = *command.mutable_create_upload()->mutable_upload();
    begun.set_upload_id(upload);
    begun.set_bucket_id(put->bucket_id());
    begun.set_key(put->key());
    begun.set_owner(root_as_owner());
    *begun.mutable_transfer_info() = put->transfer_info();  // so no client can complete it
    CO_TRY(co_await commit(std::move(command)));
    proto::PutPart staged;
    staged.set_bucket_id(put->bucket_id());
    staged.set_key(put->key());
    staged.set_upload_id(upload);
    staged.set_is_transferred(true);
    staged.mutable_part()->mutable_md5()->resize(16);
    for (proto::Part& part : *put->mutable_version()->mutable_parts()) {
        const auto named = base::BlobId::from_bytes(part.blob_id());
        if (!named) continue;
        CO_TRY_ASSIGN(const auto is_shared, co_await is_in_current_history(node_, *named));
        if (!is_shared) {
            staged.mutable_part()->set_number(staged.part().number() + 1);
            staged.mutable_part()->set_size(part.size());
            CO_TRY_ASSIGN(*part.mutable_blob_id(), co_await stage_part(staged, *named));
        }
        put->add_shared_blobs(part.blob_id());
    }
    co_return Result<void>{};
}

Task<Result<void>> HistoryRestorer::restore(OtherVersion one, RestorePlan plan,
                                            IsStillPlanned check) {
    if (plan.kind == RestorePlan::Kind::kLock)
        co_return co_await restore_locks(std::move(one), plan);
    auto finding = plan.kind == RestorePlan::Kind::kInPlace ? bucket_named(one.bucket.name())
                                                            : recovery_bucket(one.bucket);
    CO_TRY_ASSIGN(const auto bucket, co_await std::move(finding));
    Command command;
    *command.mutable_put_object() = put_of(one, plan, bucket);
    const std::string upload(node_->control->random.id<base::UploadId>().view());
    auto done = co_await stage_parts(command.mutable_put_object(), upload);
    // Copying may have taken long, so the plan is checked again before the commit.
    if (done) {
        const auto is_planned = co_await check();
        if (!is_planned.value_or(false))
            done = fail(Code::kConflict, "its key has changed meanwhile");
    }
    if (done) done = co_await commit(command);
    proto::AbortUpload& abort = *command.mutable_abort_upload();
    abort.set_bucket_id(bucket.bucket_id());
    abort.set_key(one.key);
    abort.set_upload_id(upload);
    (void)co_await commit(std::move(command));  // else it stays as an unfinished upload
    co_return done;
}

}  // namespace hamster::node
