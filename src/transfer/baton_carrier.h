// The sender's side of batons: it shows a receiving Hamster that this cluster is the one that has
// sent before, and no clone of it. docs/formats/replicas.md. The loop of the context.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "meta/view/batons.h"
#include "runtime/sync.h"
#include "s3client/answers.h"
#include "transfer/context.h"

namespace hamster::transfer {

struct BatonReceiver {
    std::string name;  // of the kind meta::kBatonSent
    std::function<runtime::Task<s3client::Outcome<proto::BatonAnswer>>(proto::BatonOffer)> offer;
};

// For each request, also of an admin operation. Empty: there is none.
proto::Baton shown_baton(const Context& context, const std::string& name);

class BatonCarrier {
  public:
    explicit BatonCarrier(const Context* context) : context_(context) {}

    // Before anything is sent. All links to one receiver share its baton, which goes on once in
    // Options::check_remote_every_ms. Below the level of batons it does nothing.
    runtime::Task<s3client::Outcome<>> pass(BatonReceiver receiver);
    // The receiver has refused a request: the next pass() asks it.
    void doubt(const std::string& name);

  private:
    struct Verdict {
        runtime::Semaphore turn{1};
        bool is_taken = false;
        runtime::Time holds_until = {};
    };

    const Context* context_;
    std::map<std::string, std::shared_ptr<Verdict>> verdicts_;
};

}  // namespace hamster::transfer
