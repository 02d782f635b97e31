// The client side of the protocol between two paired sites (docs/formats/sites.md). It runs on the
// leader of the first site, which takes the writes. Each message carries a status report and the
// next configuration changes to the second site, the read-only replica. The client then acts on the
// response: it stores the second site's status, completes a hand-over, or steps down if the second
// site was promoted. A new instance is made for each pairing, address and leader. Use it on the
// event loop of the Context.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "transfer/site/line.h"
#include "transfer/site/standing.h"
#include "transfer/site/telling.h"

namespace hamster::transfer {

class SiteSpeaker {
  public:
    SiteSpeaker(const Context* context, std::string pairing, SiteLine line);

    enum class Again : std::uint8_t { kNow, kSoon, kLater };
    // Exchanges one message, and returns when to send the next. Fails with kConflict if the state
    // of this site has changed meanwhile.
    runtime::Task<Result<Again>> speak();
    void abort() { line_.abort(); }

  private:
    runtime::Task<Result<proto::SiteMessage>> compose(proto::SiteReport report);
    runtime::Task<Result<Again>> hear(SiteStanding here, proto::SiteAnswer answer);
    runtime::Task<Result<Again>> hear_end(SiteStanding here, proto::SiteAnswer answer);
    runtime::Task<Result<Again>> hear_taken(SiteStanding here, proto::SiteAnswer answer);
    runtime::Task<Result<void>> begin_sweeps(proto::SiteReport* report);
    runtime::Task<Result<void>> note(const SiteStanding* here);
    runtime::Task<Result<Again>> change(proto::Command command);

    const Context* context_;
    std::string pairing_;
    SiteLine line_;
    Teller teller_;
    // Both come from the last response. The content of a message is read only after they were
    // received, so the second site never accepts an older state after a newer one, even from two
    // leaders.
    std::string challenge_;
    std::uint64_t asked_ = 0;
};

}  // namespace hamster::transfer
