// Enforces the per-user rate limits that the operator has set, in requests and in bytes per second.
// It works like a token bucket with a burst of one second. A request beyond the rate is delayed,
// and is rejected if the delay would exceed kLongestRateWait.
//
// It only computes times: the caller passes the current time in, and does the waiting. Only
// recently active users take memory. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "limit/ticket.h"

namespace hamster::limit {

// 0: no limit.
struct Rate {
    std::uint64_t requests_per_s = 0;
    std::uint64_t bytes_per_s = 0;
    bool operator==(const Rate&) const = default;
};

inline constexpr Us kLongestRateWait = 10 * kSecond;

class Rates {
  public:
    // Returns the time at which a new request may begin, or nullopt if it is rejected. A rejected
    // request is not charged to the user.
    std::optional<Us> begin_request(std::uint64_t user, Rate rate, Us now);
    // Charges the user for bytes that were transferred, and returns the time at which the next ones
    // may be.
    Us pay_bytes(std::uint64_t user, Rate rate, std::uint64_t bytes, Us now);
    [[nodiscard]] std::size_t users() const { return accounts_.size(); }

  private:
    // The times at which the user's past requests and bytes are paid off at the rate.
    struct Account {
        Rate rate;
        double requests_paid_at = 0;
        double bytes_paid_at = 0;
    };
    Account& account_of(std::uint64_t user, Rate rate, Us now);

    std::map<std::uint64_t, Account> accounts_;
    Us swept_at_ = 0;  // when the accounts of idle users were last removed
};

}  // namespace hamster::limit
