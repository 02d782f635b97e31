#include "s3/ops/lock_headers.h"

#include <string>

#include "base/ascii_case.h"
#include "base/dates.h"
#include "base/encoding.h"
#include "meta/schema/retention_limit.h"
#include "s3/ops/access.h"
#include "s3/ops/arguments.h"

namespace hamster::s3::ops {

namespace {

constexpr std::string_view kMode = "x-amz-object-lock-mode";
constexpr std::string_view kUntil = "x-amz-object-lock-retain-until-date";
constexpr std::string_view kHold = "x-amz-object-lock-legal-hold";
constexpr const char* kBoth =
    "x-amz-object-lock-retain-until-date and x-amz-object-lock-mode must both be supplied";

S3Result<proto::LegalHold> parse_hold(std::string_view text) {
    if (text == "ON") return proto::LEGAL_HOLD_ON;
    if (text == "OFF") return proto::LEGAL_HOLD_OFF;
    return invalid_argument(kHold, text, "Legal Hold must be either of 'ON' or 'OFF'");
}

}  // namespace

std::optional<proto::RetentionMode> parse_retention_mode(std::string_view text) {
    if (text == "GOVERNANCE") return proto::RETENTION_GOVERNANCE;
    if (text == "COMPLIANCE") return proto::RETENTION_COMPLIANCE;
    return std::nullopt;
}

std::string_view name_of(proto::RetentionMode mode) {
    return mode == proto::RETENTION_GOVERNANCE ? "GOVERNANCE" : "COMPLIANCE";
}

S3Result<proto::Retention> retention_until(proto::RetentionMode mode, std::string_view date,
                                           std::uint64_t now_ms) {
    const auto until_ms = base::parse_date(date);
    if (!until_ms) {
        return invalid_argument(kUntil, date,
                                "The retain until date must be provided in ISO 8601 format");
    }
    if (*until_ms <= now_ms) {
        return invalid_argument("RetainUntilDate", date,
                                "The retain until date must be in the future!");
    }
    proto::Retention out;
    out.set_mode(mode);
    out.set_until_ms(*until_ms);
    return out;
}

S3Result<WantedLock> wanted_lock(const RequestHead& head, const BucketAccess& access) {
    WantedLock out;
    const auto mode = head.header(kMode);
    const auto until = head.header(kUntil);
    const auto hold = head.header(kHold);
    if (!mode && !until && !hold) return out;
    if (!access.bucket.has_lock()) {
        return refuse(ErrorCode::kInvalidRequest, "Bucket is missing ObjectLockConfiguration");
    }
    if (mode.has_value() != until.has_value()) {
        return invalid_argument(mode ? kUntil : kMode, "", kBoth);
    }
    if (mode) {
        const auto known = parse_retention_mode(*mode);
        if (!known) return invalid_argument(kMode, *mode, "Unknown wormMode directive.");
        const std::uint64_t now_ms = access.group->retention_now();
        TRY_ASSIGN(proto::Retention retention, retention_until(*known, *until, now_ms));
        const auto settings = access.view.settings();
        if (!settings) return std::unexpected(from_error(settings.error()));
        if (auto why = meta::why_too_long(*settings, retention, now_ms)) {
            return refuse(ErrorCode::kInvalidRequest, std::move(*why));
        }
        out.retention = std::move(retention);
    }
    if (hold) {
        TRY_ASSIGN(out.legal_hold, parse_hold(*hold));
    }
    return out;
}

bool asks_to_bypass(const RequestHead& head) {
    return base::lower_case(head.header("x-amz-bypass-governance-retention").value_or("")) ==
           "true";
}

void add_lock_headers(Reply& reply, const proto::Version& version) {
    if (version.has_retention()) {
        reply.header(kMode, std::string(name_of(version.retention().mode())));
        reply.header(kUntil, base::iso8601(version.retention().until_ms()));
    }
    if (version.legal_hold() == proto::LEGAL_HOLD_NEVER) return;
    const bool is_off = version.legal_hold() == proto::LEGAL_HOLD_OFF;
    reply.header(kHold, is_off ? "OFF" : "ON");
}

}  // namespace hamster::s3::ops
