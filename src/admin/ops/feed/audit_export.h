// The admin operations on the audit export, which writes the audit log as signed files to a bucket
// with object lock, in this cluster or in another S3 store. They set the destination, stop the
// export and show its progress. Each returns the state as it is afterwards, and no response holds a
// secret. The signing key is generated once and is kept through every change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"

namespace hamster::admin {

// After a stop, it still names the last destination. Times are ISO 8601.
struct AuditExportState {
    bool is_on = false;
    std::string bucket{};  // empty: there has never been an export
    std::string prefix{};
    std::string url{};  // empty: this cluster
    std::string region{};
    std::string access_key_id{};
    bool is_virtual_hosted = false;
    bool has_ca = false;
    std::string retain{};  // 90d, 7y; empty: the default retention of the bucket
    std::string mode{};    // GOVERNANCE or COMPLIANCE; empty: the bucket's default
    std::string public_key{};
    std::uint64_t exported_to = 0;  // the sequence of the last record that has arrived
    std::optional<std::string> exported_at{};
    std::uint64_t waiting = 0;
    std::optional<std::string> waiting_since{};
    std::uint64_t lost = 0;  // records that the change feed dropped before their export
    std::string error{};
    std::optional<std::string> failing_since{};
    std::string stream_error{};  // why the responding node's own records do not arrive
    // These two are set only in the response to a change.
    std::string locked_for{};  // the lock of the test file, such as "COMPLIANCE 7y"
    std::vector<std::string> warnings{};
    Fields fields() {
        return {{"on", &is_on},
                {"bucket", &bucket},
                {"prefix", &prefix},
                {"url", &url},
                {"region", &region},
                {"access_key_id", &access_key_id},
                {"virtual_hosted", &is_virtual_hosted},
                {"has_ca", &has_ca},
                {"retain", &retain},
                {"mode", &mode},
                {"public_key", &public_key},
                {"exported_to", &exported_to},
                {"exported_at", &exported_at, kOrNull},
                {"waiting", &waiting},
                {"waiting_since", &waiting_since, kOrNull},
                {"lost", &lost},
                {"error", &error},
                {"failing_since", &failing_since, kOrNull},
                {"stream_error", &stream_error},
                {"locked_for", &locked_for},
                {"warnings", &warnings}};
    }
};
runtime::Task<Result<AuditExportState>> get_audit_export(FeedCall* node, Nothing request);

// Replaces the whole configuration. As the one exception, an empty secret keeps the stored one if
// `url` and `access_key_id` are unchanged.
struct AuditExportRequest {
    static constexpr std::string_view kModes[] = {"COMPLIANCE", "GOVERNANCE"};
    using Listed = AuditExportState;
    std::string bucket{};
    std::string prefix{};  // a folder: it gets a slash at its end
    std::string retain{};
    std::string mode{};  // with `retain`; empty: COMPLIANCE
    std::string url{};   // empty: this cluster. All below are for another store
    std::string access_key_id{};
    std::string secret_access_key{};
    std::string region{};  // empty: the one that the store names, else us-east-1
    std::string ca{};      // PEM
    bool is_virtual_hosted = false;
    bool keep_ca = false;  // without `ca`, the stored one stays
    Fields fields() {
        return {{"bucket", &bucket, kRequired},
                {"prefix", &prefix},
                {"retain", &retain},
                Field("mode", &mode, kAnyCase).one_of(kModes),
                {"url", &url, kDocument},
                {"access_key_id", &access_key_id, kDocument},
                {"secret_access_key", &secret_access_key, kSecret},
                {"region", &region},
                {"ca", &ca, kSecret},  // the file may hold its key too
                {"virtual_hosted", &is_virtual_hosted},
                {"keep_ca", &keep_ca, kIfSet}};
    }
};
// Validates the request as far as that is possible without a node. No I/O.
Result<void> check_export_request(const AuditExportRequest& request);
// Saves nothing unless a locked test file could be written to the destination.
runtime::Task<Result<AuditExportState>> set_audit_export(FeedCall* node,
                                                         AuditExportRequest request);

runtime::Task<Result<AuditExportState>> stop_audit_export(FeedCall* node, Nothing request);

}  // namespace hamster::admin
