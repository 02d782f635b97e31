// Writes the stream of this node (feed/node_stream.h) to the destination of the audit export. The
// stream lives in memory, so each start of the node, and each new destination, has a run of its
// own. Records are taken only when the earlier ones are written: so memory is bounded. Control
// loop.
#pragma once

#include <memory>
#include <string>

#include "feed/export/destination.h"
#include "feed/export/next_file.h"
#include "feed/export/rounds.h"

namespace hamster::feed {

class StreamExport {
  public:
    StreamExport(const Context* context, Destinations* destinations);

    // Until the node stops.
    runtime::Task<void> loop();
    // Writes all that waits, now.
    runtime::Task<void> flush();
    [[nodiscard]] bool has_records() const;
    // Why the last file was not written; empty: it was.
    [[nodiscard]] const std::string& error() const { return rounds_.error(); }

  private:
    struct Run {
        std::shared_ptr<Destination> destination;
        StreamRun records;
    };
    // Makes `run_` fit the export as this node knows it.
    runtime::Task<Result<void>> follow_target();
    // What was taken, or else what the stream holds.
    runtime::Task<Result<void>> write_batch(runtime::Micros patience);
    runtime::Task<Result<void>> write_all();
    [[nodiscard]] std::string new_run_name() const;

    const Context* context_;
    Destinations* destinations_;
    ExportRounds rounds_;
    runtime::Semaphore turn_{1};  // to use `run_`
    std::unique_ptr<Run> run_;    // null: the export is off
};

}  // namespace hamster::feed
