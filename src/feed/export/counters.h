// The metrics of one stream of the audit export.
#pragma once

#include "base/metrics.h"

namespace hamster::feed {

struct ExportCounters {
    ExportCounters(base::Metrics* metrics, const char* stream)
        : files(&metrics->counter("hamster_audit_files_total",
                                  "Files that this node has written for the audit export",
                                  {{"stream", stream}})),
          failures(
              &metrics->counter("hamster_audit_failures_total",
                                "Times that this node could not write a file of the audit export",
                                {{"stream", stream}})) {}

    base::Counter* files;
    base::Counter* failures;
};

}  // namespace hamster::feed
