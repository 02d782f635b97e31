// The admin operation by which a bucket asks for a record of each read. The records go to the audit
// export (feed/node_stream.h).
#pragma once

#include <string>

#include "admin/call.h"
#include "admin/fields.h"
#include "runtime/task.h"

namespace hamster::admin {

struct AuditReadsRequest {
    static constexpr std::string_view kActions[] = {"on", "off", "look"};
    std::string bucket;
    std::string action;
    Fields fields() {
        return {{"bucket", &bucket, kRequired}, Field("do", &action, kRequired).one_of(kActions)};
    }
};
struct AuditReads {
    std::string bucket;
    bool on = false;
    bool has_export = false;  // without one, nothing is recorded
    Fields fields() { return {{"bucket", &bucket}, {"on", &on}, {"has_export", &has_export}}; }
};
runtime::Task<Result<AuditReads>> set_audit_reads(Call* node, AuditReadsRequest request);

}  // namespace hamster::admin
