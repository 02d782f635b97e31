// The state that one node keeps for single sign-on with OpenID providers. Its operations need no
// authentication, so their cost has to be bounded. It caches the list of providers until the IAM
// data changes, and limits how many requests may wait for a provider at a time. Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace hamster::meta {
class View;
}

namespace hamster::console {

class SignOnState {
  public:
    static constexpr std::size_t kMaxOffers = 20;  // more do not fit on a page
    static constexpr std::size_t kMaxAsking = 32;  // requests that may wait for a provider

    struct Offer {
        std::string provider;
        std::string label;
    };
    // Returns the cached result of read(), if it is still current.
    std::optional<std::vector<Offer>> known(const meta::View& view);
    // Returns the providers that offer sign-in. It reads all providers, so call it on the blocking
    // pool.
    Result<std::vector<Offer>> read(const meta::View& view);

    // Call before contacting a provider. Returns false if too many requests are waiting for one.
    // After true, call end_asking().
    [[nodiscard]] bool begin_asking();
    void end_asking() { --asking_; }

  private:
    std::mutex mutex_;  // held for a moment
    std::optional<std::string> revision_;
    std::vector<Offer> offers_;
    std::atomic<std::size_t> asking_ = 0;
};

}  // namespace hamster::console
