// Makes one attempt to deliver an alert or a heartbeat. It needs neither the metadata nor a disk.
// Retries, and the check of the egress gate, are up to the caller. Use it on the control event
// loop.
#pragma once

#include "feed/alerts/destination.h"
#include "feed/alerts/message.h"
#include "feed/context.h"
#include "feed/webhooks/receiver.h"
#include "runtime/task.h"

namespace hamster::feed {

// A message has arrived exactly if its outcome has no error: the response was 2xx and its body did
// not say otherwise, or the program exited with 0. An attempt ends within 10 s.
class AlertClient {
  public:
    // Of `context`, which must outlive this object, it uses only the World, the options, the
    // cluster's id and the node's name.
    AlertClient(const Context* context, AlertDestination destination);

    // The destination must not be a heartbeat.
    runtime::Task<PostOutcome> send(AlertMessage message);
    runtime::Task<PostOutcome> send_heartbeat();
    // Aborts the requests, like http::Client::abort(). A program runs to its end.
    void abort() { client_.abort(); }

  private:
    runtime::Task<PostOutcome> ask(http::Request request);

    const Context* context_;
    const AlertDestination destination_;
    http::Client client_;
};

// One attempt with a client of its own.
runtime::Task<PostOutcome> deliver_alert(const Context* context, AlertDestination destination,
                                         AlertMessage message);
runtime::Task<PostOutcome> deliver_heartbeat(const Context* context, AlertDestination destination);

}  // namespace hamster::feed
