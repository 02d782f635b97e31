// Every 5 s it has the node's vitals measured, and adds a point to its history. It also gives the
// node's metrics and history to whoever asks for the whole cluster. Control loop.
#pragma once

#include <string>

#include "admin/metrics/history.h"
#include "admin/metrics/vitals.h"
#include "base/result.h"
#include "runtime/sync.h"

namespace hamster::admin {

class Recorder {
  public:
    // `node` has its parts, and outlives this. Other nodes may ask from here on.
    Recorder(Backend* node, Vitals::Sources sources);

    void start();
    // The loop ends soon, so that stop() need not wait for it.
    void end() { is_ending_ = true; }
    runtime::Task<void> stop();

    [[nodiscard]] const Vitals& vitals() const { return vitals_; }
    // MetricsRequest -> MetricsReply, and HistoryRequest -> HistoryReply, as they are sent.
    runtime::Task<Result<std::string>> answer_metrics(std::string request);
    runtime::Task<Result<std::string>> answer_history(std::string request);

  private:
    runtime::Task<void> loop();
    [[nodiscard]] runtime::Micros uptime() const;

    Backend* node_;
    Vitals vitals_;
    History history_;
    bool is_ending_ = false;
    runtime::Gate gate_;
};

}  // namespace hamster::admin
