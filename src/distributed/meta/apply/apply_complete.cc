// Applies CompleteUpload: checks the list of parts and turns the upload into a version, in one
// step. With `transfer_info`, the version is imported or replicated from another store.
#include <vector>

#include "base/assert.h"
#include "base/encoding.h"
#include "base/hash.h"
#include "base/planted.h"
#include "meta/apply/handlers.h"
#include "meta/blobs/references.h"
#include "meta/buckets/bucket_rows.h"
#include "meta/buckets/finished_uploads.h"
#include "meta/buckets/key_versions.h"
#include "meta/buckets/last_write.h"
#include "meta/buckets/quotas.h"
#include "meta/buckets/upload_watch.h"
#include "meta/buckets/write_rules.h"
#include "meta/schema/composite.h"
#include "meta/schema/etags.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/limits.h"
#include "meta/transfer/transferred_versions.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;
using Refusal = std::optional<Answer>;

std::uint64_t hash_of_list(const proto::CompleteUpload& command) {
    std::string list;
    for (const auto& part : command.parts()) {
        base::put_be32(list, part.number());
        list.append(part.etag());
        list.push_back('\0');
    }
    return base::xxh3_64(base::as_bytes(list));
}

// The upload does not exist. This may be a retry of the CompleteUpload that ended it.
CommandResult answer_again(const Txn& txn, const UploadId& id,
                           const proto::CompleteUpload& command) {
    TRY_ASSIGN(const auto ended, txn.load<proto::FinishedUpload>(finished_upload_row(id)));
    if (ended && !ended->aborted() && ended->bucket_id() == command.bucket_id() &&
        ended->key() == command.key() && ended->parts_hash() == hash_of_list(command)) {
        return ended->answer();
    }
    return refuse(Answer::NO_SUCH_UPLOAD);
}

Refusal check_part_order(const proto::CompleteUpload& command) {
    if (command.parts().empty() || static_cast<std::uint32_t>(command.parts_size()) > kMaxParts) {
        return refuse(Answer::INVALID_REQUEST, "the part list is empty or too long");
    }
    std::uint32_t last = 0;
    for (const auto& part : command.parts()) {
        if (part.number() <= last) return refuse(Answer::INVALID_PART_ORDER);
        last = part.number();
    }
    return std::nullopt;
}

bool matches(const proto::Upload& upload, const proto::CompletedPart& claimed,
             const proto::Part& stored) {
    if (base::simulator_injects(base::Bug::kCompleteAnyPart)) return true;
    if (claimed.etag() != part_etag(upload, stored)) return false;
    if (claimed.checksum().value().empty()) return true;
    return claimed.checksum().algorithm() == stored.checksum().algorithm() &&
           claimed.checksum().value() == stored.checksum().value();
}

// Fills `chosen` with the stored parts that the command lists. Both lists are sorted by part
// number.
Refusal choose_parts(const proto::CompleteUpload& command, const proto::Upload& upload,
                     const std::vector<proto::Part>& stored, std::vector<proto::Part>& chosen) {
    std::size_t at = 0;
    for (const auto& claimed : command.parts()) {
        while (at < stored.size() && stored[at].number() < claimed.number()) {
            ++at;
        }
        if (at == stored.size() || stored[at].number() != claimed.number() ||
            !matches(upload, claimed, stored[at])) {
            return refuse(Answer::INVALID_PART, std::to_string(claimed.number()));
        }
        chosen.push_back(stored[at]);
    }
    if (command.has_transfer_info()) return std::nullopt;  // other stores allow smaller parts
    for (std::size_t i = 0; i + 1 < chosen.size(); ++i) {
        if (chosen[i].size() < kMinPartBytes) {
            return refuse(Answer::ENTITY_TOO_SMALL, std::to_string(chosen[i].number()));
        }
    }
    return std::nullopt;
}

// Computes the checksum of the whole object, and compares the client's with it.
Refusal check_checksum(const proto::CompleteUpload& command, const proto::Upload& upload,
                       const std::vector<proto::Part>& chosen, proto::Version& version) {
    const proto::Checksum& claimed = command.checksum();
    if (upload.checksum_algorithm() == proto::CHECKSUM_NONE) {
        if (claimed.value().empty()) return std::nullopt;
        return refuse(Answer::INVALID_REQUEST, "the upload was created without a checksum");
    }
    const auto whole = composite_checksum(upload, chosen);
    if (!whole) return refuse(Answer::INVALID_REQUEST, "the parts have no such checksum");
    *version.mutable_checksum() = *whole;
    const bool claims_type = claimed.type() != proto::CHECKSUM_TYPE_UNSPECIFIED;
    if (claims_type && claimed.type() != whole->type()) {
        return refuse(Answer::INVALID_REQUEST, "the checksum type is not that of the upload");
    }
    if (claimed.value().empty()) return std::nullopt;
    if (claimed.algorithm() != whole->algorithm() || claimed.value() != whole->value()) {
        return refuse(Answer::BAD_CHECKSUM);
    }
    return std::nullopt;
}

proto::Version version_of(const proto::Upload& upload, const std::vector<proto::Part>& chosen) {
    proto::Version version;
    std::uint64_t size = 0;
    for (const proto::Part& part : chosen) {
        *version.add_parts() = part;
        size += part.size();
    }
    version.set_size(size);
    version.set_etag(composite_etag(upload, chosen));
    *version.mutable_headers() = upload.headers();
    version.set_multipart(true);
    version.set_owner(upload.owner());
    if (upload.has_retention()) *version.mutable_retention() = upload.retention();
    version.set_legal_hold(upload.legal_hold());
    if (upload.has_encryption()) *version.mutable_encryption() = upload.encryption();
    if (upload.has_acl()) *version.mutable_acl() = upload.acl();
    return version;
}

// Runs all checks that change nothing, and builds the resulting `version`.
Refusal plan(const proto::CompleteUpload& command, const proto::Upload& upload,
             const std::vector<proto::Part>& stored, proto::Version& version) {
    if (auto refusal = check_part_order(command)) return refusal;
    std::vector<proto::Part> chosen;
    if (auto refusal = choose_parts(command, upload, stored, chosen)) return refusal;
    version = version_of(upload, chosen);
    if (command.has_expected_size() && command.expected_size() != version.size()) {
        return refuse(Answer::SIZE_MISMATCH);
    }
    if (command.has_transfer_info())
        return std::nullopt;  // a transferred version has its own checksum
    return check_checksum(command, upload, chosen, version);
}

}  // namespace

CommandResult apply_complete_upload(Txn& txn, const proto::CompleteUpload& command) {
    const auto bucket = BucketId::from_bytes(command.bucket_id());
    const auto id = UploadId::from_bytes(command.upload_id());
    if (!bucket || !id) return refuse(Answer::INVALID_REQUEST, "malformed bucket or upload id");
    TRY_ASSIGN(auto counters, load_counters(txn, *bucket));
    if (!counters) return refuse(Answer::NO_SUCH_BUCKET);
    TRY_ASSIGN(const auto upload, load_upload(txn, *bucket, command.key(), *id));
    if (!upload) return answer_again(txn, *id, command);
    if (upload->has_transfer_info() != command.has_transfer_info())
        return refuse(Answer::NO_SUCH_UPLOAD);
    TRY_ASSIGN(const auto stored, load_parts(txn, *id, kMaxParts));
    proto::Version version;
    if (auto refusal = plan(command, *upload, stored, version)) return *refusal;
    if (auto refusal = check_lock(*counters, version)) return *refusal;
    TRY_ASSIGN(const auto too_long, check_retention(txn, *counters, version.retention()));
    if (too_long) return *too_long;
    KeyVersions versions(&txn, *bucket, &command.key(), &*counters);
    TRY(versions.load());
    if (auto refusal = check_precondition(command.precondition(), versions.present()))
        return *refusal;
    // A conditional completion also fails if the key has changed since the upload began, even if
    // the condition holds now.
    const bool if_absent = command.precondition().if_none_match_any();
    if (if_absent || !command.precondition().if_match_etag().empty()) {
        TRY_ASSIGN(const bool has_changed, has_key_changed(txn, *bucket, *upload));
        if (has_changed)
            return refuse(Answer::KEY_CHANGED, if_absent ? "If-None-Match" : "If-Match");
    }

    // The references of the listed parts pass from the upload to the version as they are.
    std::vector<std::uint32_t> keep;
    for (const auto& part : version.parts()) {
        keep.push_back(part.number());
    }
    TRY(end_upload(txn, *upload, stored, keep, *counters));
    auto added = command.has_transfer_info()
                     ? add_transferred(txn, {*bucket, command.key(), *counters, versions},
                                       std::move(version), command.transfer_info())
                     : versions.add(std::move(version));
    TRY_ASSIGN(auto answer, std::move(added));
    if (answer.status() != Answer::OK) return answer;
    TRY(record_last_write(txn, versions, command.transfer_info(), &*counters));
    TRY_ASSIGN(const auto too_much, put_counters_within_quotas(txn, *bucket, *counters));
    if (too_much) return *too_much;
    proto::FinishedUpload finished;
    finished.set_bucket_id(command.bucket_id());
    finished.set_key(command.key());
    finished.set_parts_hash(hash_of_list(command));
    *finished.mutable_answer() = answer;
    // The checksum of an encrypted object is not stored here. This row can outlast the version, and
    // without the version a retry's right to decrypt cannot be checked.
    if (!upload->etag_key().empty() && answer.has_checksum())
        finished.mutable_answer()->mutable_checksum()->clear_value();
    if (upload->has_start()) *finished.mutable_start() = upload->start();
    TRY(remember_finished(txn, *id, std::move(finished)));
    return answer;
}

}  // namespace hamster::meta
