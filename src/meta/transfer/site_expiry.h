// What lifecycle rules may end in the buckets that a second site keeps for the first. Days count
// from the arrival, so that no false date and no flood of versions ends anything early. What only
// this site has stays. Pure; private to apply.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "meta/schema/date_map.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// For one look at one key. It is asked only about versions that the rules would end elsewhere.
class SiteExpiry {
  public:
    // `rules` and `dates` outlive it. `pairing`: 0 for any other bucket. There it only keeps what a
    // first site has once sent from floods: a promotion must not end that.
    SiteExpiry(const proto::Lifecycle* rules, std::uint64_t pairing, std::uint64_t now_ms,
               const DateMap* dates)
        : rules_(rules), pairing_(pairing), now_ms_(now_ms), dates_(dates) {}

    [[nodiscard]] bool keeps_newest(const proto::Version& version,
                                    const proto::Lifecycle::Rule& rule) const;
    // The next older version of the key.
    void pass(const proto::Version& version);
    // Of the one that was passed last.
    [[nodiscard]] bool keeps_noncurrent(const proto::Lifecycle::Rule& rule) const;

  private:
    [[nodiscard]] std::uint64_t here_since_ms(const proto::Version& version) const;
    [[nodiscard]] bool are_over(std::uint64_t since_ms, std::uint64_t days) const;

    const proto::Lifecycle* rules_;
    std::uint64_t pairing_;
    std::uint64_t now_ms_;
    const DateMap* dates_;
    std::vector<std::uint64_t> passed_;  // here_since_ms() of each, the newest first
    bool is_from_site_ = false;          // the last of them
};

}  // namespace hamster::meta
