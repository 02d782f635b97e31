// Every 5 s it has the node's vitals measured, and adds a point to its history. It also gives the
// node's metrics and history to whoever asks for the whole cluster. Control loop.
#pragma once

#include <string>

#include "admin/metrics/history.h"
#include "admin/metrics/vitals.h"
#include "base/metrics.h"
#include "base/result.h"
#include "jobs/runner.h"

namespace hamster::admin {

class Recorder {
  public:
    // `node` has its parts, and outlives this. Other nodes may ask from here on.
    Recorder(Backend* node, Vitals::Sources sources);

    void start(jobs::Group* group);

    [[nodiscard]] const Vitals& vitals() const { return vitals_; }
    // MetricsRequest -> MetricsReply, and HistoryRequest -> HistoryReply, as they are sent.
    runtime::Task<Result<std::string>> answer_metrics(std::string request);
    runtime::Task<Result<std::string>> answer_history(std::string request);

  private:
    jobs::Step record();
    [[nodiscard]] runtime::Micros uptime() const;

    Backend* node_;
    Vitals vitals_;
    History history_;
    base::MetricsSnapshot before_;  // at the last point
    runtime::Micros before_at_{0};
};

}  // namespace hamster::admin
