// What a first site says to the second, and what it does about the answers. One for each pairing,
// address and leader. The loop of the context.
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
    // One message and its answer. kConflict: the site has changed meanwhile.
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
    // Of the last answer. What a message says is read after these were heard, so the second site
    // never takes an older state after a newer one, even from two leaders.
    std::string challenge_;
    std::uint64_t asked_ = 0;
};

}  // namespace hamster::transfer
