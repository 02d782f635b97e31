// The audit export of one node. The leader writes the feed, and every node its own stream.
//
// The cursor moves only behind a file that the bucket has. So after a crash or a change of leader
// records may be written again, but none is passed over unless a file declares it. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "feed/export/counters.h"
#include "feed/export/destination.h"
#include "feed/export/stream_export.h"

namespace hamster::feed {

class Exporter {
  public:
    explicit Exporter(const Context* context);
    Exporter(const Exporter&) = delete;
    Exporter& operator=(const Exporter&) = delete;

    void start();
    // If the export was set anew, it does not wait for the end of a back-off.
    void follow(const proto::FeedTarget& target);
    // When the node has answered its last request, and can still commit. It gives the node's stream
    // two seconds, and then ends all requests to another store. Also without start().
    runtime::Task<void> finish();

    // Writes a small file there, and answers how that is locked. If `target` has no region, it gets
    // the one that the store names. `target` outlives the task.
    runtime::Task<Result<proto::ObjectLock>> try_out(proto::FeedTarget* target,
                                                     proto::TargetSecrets secrets);
    // For a destination that has just been given up: its last file is to say who did that. Both as
    // they were before. On any node.
    runtime::Task<Result<void>> take_leave(proto::FeedTarget target, proto::FeedCursor cursor);

    // Why this node cannot write its own stream; empty: it can.
    [[nodiscard]] const std::string& stream_error() const { return stream_.error(); }

  private:
    // Asked before each file, with the last sequence that is written.
    using GoesOn = std::function<bool(std::uint64_t)>;

    jobs::Step step(jobs::Job* job);
    jobs::Step write_if_due(jobs::Job* job);
    jobs::Step write_round(jobs::Job* job, proto::FeedTarget target, proto::FeedCursor cursor,
                           std::uint64_t records);
    // Until the cursor has passed what the feed has now.
    runtime::Task<Result<void>> write_feed(proto::FeedTarget target, proto::FeedCursor cursor,
                                           runtime::Time deadline, GoesOn goes_on);
    runtime::Task<Result<void>> move_cursor(std::uint64_t begun, std::uint64_t done_to,
                                            std::string error);
    runtime::Task<void> flush_stream();

    const Context* context_;
    Destinations destinations_;
    ExportCounters counters_;
    StreamExport stream_;
    std::vector<std::shared_ptr<jobs::Job>> jobs_;
    // Each change of the target seals its secrets anew.
    std::string followed_secrets_;
    std::string tried_secrets_;
    runtime::Time next_round_at_;  // unless very much waits
    runtime::Stop flushed_;
    bool is_finished_ = false;
};

}  // namespace hamster::feed
