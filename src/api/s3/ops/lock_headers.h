// The Object Lock headers (x-amz-object-lock-*): parses the retention and legal hold that a write
// requests for a new object, and adds those of a stored version to a response. Locks are enforced
// elsewhere, when commands are applied (meta/schema/object_lock.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"
#include "s3/wire/reply.h"

namespace hamster::s3::ops {

struct BucketAccess;

struct WantedLock {
    std::optional<proto::Retention> retention;
    proto::LegalHold legal_hold = proto::LEGAL_HOLD_NEVER;

    // Sets the locks of a Version or an Upload.
    template <class Record>
    void put_into(Record& record) const {
        if (retention) *record.mutable_retention() = *retention;
        record.set_legal_hold(legal_hold);
    }
};
// Fails with InvalidRequest if the bucket has no Object Lock, or the retention is longer than the
// cluster allows; with InvalidArgument if the mode or the date is missing, or the date is past. The
// state machine checks the length again; checking here spares the client the upload.
S3Result<WantedLock> wanted_lock(const RequestHead& head, const BucketAccess& access);
// Parses GOVERNANCE or COMPLIANCE; also used for the body of PutObjectRetention.
std::optional<proto::RetentionMode> parse_retention_mode(std::string_view text);
std::string_view name_of(proto::RetentionMode mode);
// Fails with InvalidArgument if the date is malformed or past.
S3Result<proto::Retention> retention_until(proto::RetentionMode mode, std::string_view date,
                                           std::uint64_t now_ms);
// Whether a request asks to get past governance mode.
bool asks_to_bypass(const RequestHead& head);

void add_lock_headers(Reply& reply, const proto::Version& version);

}  // namespace hamster::s3::ops
