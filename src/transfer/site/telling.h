// Brings the description of the first site to the second, which stores it. Only what has changed
// is sent, and identities go before buckets. The second site acts on it by itself (follower.h).
// Every message can be repeated or lost, and can reach any node.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "meta/schema/level.h"
#include "meta/view/following.h"
#include "proto/description.pb.h"
#include "transfer/context.h"

namespace hamster::transfer {

// At the first site: one for each pairing, kept between the exchanges. One thread at a time.
class Teller {
  public:
    explicit Teller(const Context* context) : context_(context) {}

    // What to send next. After a change it reads all identities, and the buckets that have changed:
    // not for a loop.
    Result<proto::DescriptionOffer> offer(const meta::View& view);
    // The reply to the last offer.
    void take(const proto::DescriptionReply& reply);

    // By its last reply, the second site has the description of this Following.revision.
    // nullopt: there is more to send.
    [[nodiscard]] std::optional<std::uint64_t> told_revision() const;

  private:
    struct Item {
        proto::HeardItem heard;  // of a bucket only the name and the digest
        std::size_t bytes = 0;
        std::string bucket = {};  // that it is about, if any
    };
    using Items = std::map<std::string, proto::HeardItem>;

    Result<void> describe_anew(const meta::View& view);
    Result<void> describe_buckets(const meta::View& view);
    // Reads it again, and answers its items.
    Result<Items> describe_bucket(const meta::View& view, const std::string& name);
    void put(Item item);
    void erase(const std::string& name);
    // The names of all items that differ, in the order in which they are sent. The first `*urgent`
    // are those that can take access away, apart from the settings of buckets.
    [[nodiscard]] std::vector<std::string> differing(std::size_t* urgent) const;
    Result<proto::HeardChanges> next_changes(const meta::View& view);
    void note_there(const proto::HeardItem& item);

    const Context* context_;

    std::uint32_t level_there_ = meta::kLevel;  // no item is sent before a reply has told it
    std::optional<std::uint64_t> revision_;
    proto::Site site_;  // these two: for which the items were made
    crypto::Key256 key_;
    meta::BucketChanges bucket_changes_;
    std::map<std::string, Item> items_;         // of that revision, by name
    std::string sum_;                           // of them
    std::map<std::string, std::string> there_;  // digests by name
    std::string sum_there_;                     // of them
    bool is_whole_there_ = false;
    bool is_half_sent_ = false;
    bool was_answered_ = true;                     // the last offer
    std::optional<std::string> lists_after_ = "";  // while `there_` is not complete
    proto::DescriptionOffer last_;
};

// At the second site. Any loop. kInvalid: the offer is malformed or too large.
runtime::Task<Result<proto::DescriptionReply>> hear_description(meta::Group* metadata,
                                                                proto::DescriptionOffer offer);

}  // namespace hamster::transfer
