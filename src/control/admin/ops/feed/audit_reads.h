// The admin operation that switches the auditing of reads on or off for a bucket, or shows the
// setting ("look"). The change feed records only changes. The records of reads are written by each
// node directly to the audit export (feed/node_stream.h), so nothing is recorded unless an export
// is configured.
#pragma once

#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"
#include "admin/operation.h"
#include "runtime/task.h"

namespace hamster::admin {

struct AuditReadsRequest {
    static constexpr std::string_view kActions[] = {"on", "off", "look"};
    std::string bucket;
    std::string action;
    Fields fields() {
        return {{"bucket", &bucket, kRequired},
                Field("do", &action, "Switch the recording on or off, or only see how it is.",
                      kRequired)
                    .one_of(kActions)};
    }
};
struct AuditReads {
    std::string bucket;
    bool on = false;
    bool has_export = false;
    Fields fields() {
        return {{"bucket", &bucket},
                {"on", &on, "The bucket asks for a record of each read."},
                {"has_export", &has_export,
                 "There is an audit export. Without one, nothing is recorded."}};
    }
};
runtime::Task<Result<AuditReads>> set_audit_reads(Call* node, AuditReadsRequest request);

std::vector<Operation> audit_reads_operations();

}  // namespace hamster::admin
