// The metrics of the audit export: files written, and failures to write one. The label `stream`
// tells the two writers apart: "feed" for the cluster's change feed (exporter.h), and "node" for a
// node's own records (stream_export.h). The base::Metrics registry owns the counters.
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
