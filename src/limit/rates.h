// The rates that the operator has set for users: requests and bytes per second. A user may save up
// one second's worth. What goes beyond that waits, and a request that would wait long is refused.
// Pure. Only users who are using their rate take memory.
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
    // When a new request may begin; nullopt: it is refused, and has cost the user nothing.
    std::optional<Us> begin_request(std::uint64_t user, Rate rate, Us now);
    // Pays for bytes that have moved; answers when the next ones may.
    Us pay_bytes(std::uint64_t user, Rate rate, std::uint64_t bytes, Us now);
    [[nodiscard]] std::size_t users() const { return accounts_.size(); }

  private:
    // When all that the user has had is paid for.
    struct Account {
        Rate rate;
        double requests_paid_at = 0;
        double bytes_paid_at = 0;
    };
    Account& account_of(std::uint64_t user, Rate rate, Us now);

    std::map<std::uint64_t, Account> accounts_;
    Us swept_at_ = 0;
};

}  // namespace hamster::limit
