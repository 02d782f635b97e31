// The headers x-amz-object-lock-*: parses the retention and legal hold that a new object asks for,
// and writes those of a stored version into a reply.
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

    // A Version or an Upload.
    template <class Record>
    void put_into(Record& record) const {
        if (retention) *record.mutable_retention() = *retention;
        record.set_legal_hold(legal_hold);
    }
};
// InvalidRequest if the bucket has no object lock, or the retention is longer than the cluster
// allows; InvalidArgument for half a retention, or one that has ended already. Apply judges the
// length again: here it spares the client the upload.
S3Result<WantedLock> wanted_lock(const RequestHead& head, const BucketAccess& access);
// Also of the body of PutObjectRetention: GOVERNANCE or COMPLIANCE.
std::optional<proto::RetentionMode> parse_retention_mode(std::string_view text);
std::string_view name_of(proto::RetentionMode mode);
// InvalidArgument when the time is over.
S3Result<proto::Retention> retention_until(proto::RetentionMode mode, std::string_view date,
                                           std::uint64_t now_ms);
// Whether a request asks to get past governance mode.
bool asks_to_bypass(const RequestHead& head);

void add_lock_headers(Reply& reply, const proto::Version& version);

}  // namespace hamster::s3::ops
