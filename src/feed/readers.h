// The parts of a node that work from the feed, and their jobs. All that they have done is in the
// metadata, so a crash or another leader loses nothing. Control loop.
#pragma once

#include <memory>

#include "feed/context.h"
#include "feed/operation_notes.h"
#include "feed/restore/restores.h"
#include "feed/webhooks/senders.h"

namespace hamster::feed {

class Exporter;

class Readers {
  public:
    Readers(jobs::Runner* runner, Context context);
    ~Readers();
    Readers(const Readers&) = delete;
    Readers& operator=(const Readers&) = delete;

    void start();
    // Once, also without start(). It does not wait for a receiver.
    runtime::Task<void> stop();
    [[nodiscard]] const Context& context() const { return context_; }
    [[nodiscard]] Restores& restores() { return restores_; }
    [[nodiscard]] Exporter& exporter() { return *exporter_; }
    // For the entrances of the node.
    [[nodiscard]] s3::AuditSink* audit_sink() { return &node_stream_; }
    [[nodiscard]] OperationNotes& operation_notes() { return operation_notes_; }
    // Tells the node's stream and the exporter of the export, as this node knows it now.
    void follow_export();

  private:
    jobs::Step follow_metadata();

    jobs::Group group_;
    runtime::Gate gate_;
    NodeStream node_stream_;
    Context context_;
    std::unique_ptr<Exporter> exporter_;
    Restores restores_{&context_};
    OperationNotes operation_notes_{&context_};
    WebhookSenders webhooks_{&context_};
};

}  // namespace hamster::feed
