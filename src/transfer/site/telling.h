// Brings the description of the first site to the second, which stores it. Only what has changed
// is sent. The second site acts on it by itself (follower.h). Every message can be repeated or
// lost, and can reach any node.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "meta/schema/level.h"
#include "proto/description.pb.h"
#include "transfer/context.h"

namespace hamster::transfer {

// At the first site: one for each pairing, kept between the exchanges. One thread at a time.
class Teller {
  public:
    explicit Teller(const Context* context) : context_(context) {}

    // What to send next. After a change it reads all settings and identities: not for a loop.
    Result<proto::DescriptionOffer> offer(const meta::View& view);
    // The reply to the last offer.
    void take(const proto::DescriptionReply& reply);

    // By its last reply, the second site has the description of this Following.revision.
    // nullopt: there is more to send.
    [[nodiscard]] std::optional<std::uint64_t> told_revision() const;

  private:
    Result<void> describe_anew(const meta::View& view);
    [[nodiscard]] proto::HeardChanges next_changes() const;
    void note_there(const proto::HeardItem& item);

    const Context* context_;

    std::uint32_t level_there_ = meta::kLevel;  // no item is sent before a reply has told it
    std::optional<std::uint64_t> revision_;
    std::map<std::string, proto::HeardItem> items_;  // of that revision
    std::string sum_;                                // of them
    std::map<std::string, std::string> there_;       // digests by name
    std::string sum_there_;                          // of them
    bool is_whole_there_ = false;
    bool is_half_sent_ = false;
    std::optional<std::string> lists_after_ = "";  // while `there_` is not complete
    proto::DescriptionOffer last_;
};

// At the second site. Any loop. kInvalid: the offer is malformed or too large.
runtime::Task<Result<proto::DescriptionReply>> hear_description(meta::Group* metadata,
                                                                proto::DescriptionOffer offer);

}  // namespace hamster::transfer
