// What one node keeps for single sign-on. Anybody can ask for it, so its cost is bounded: the
// providers are read once for each change of access, and few requests wait for them at a time. Any
// thread.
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

class SignOns {
  public:
    static constexpr std::size_t kMaxOffers = 20;  // more do not fit on a page
    static constexpr std::size_t kMaxAsking = 32;

    struct Offer {
        std::string provider;
        std::string label;
    };
    // The last answer of read(), if no provider has changed since.
    std::optional<std::vector<Offer>> known(const meta::View& view);
    // The providers that sign people in. It reads all: not for a loop.
    Result<std::vector<Offer>> read(const meta::View& view);

    // Before a provider is asked. False: too many wait for one. True: call end_asking() later.
    [[nodiscard]] bool begin_asking();
    void end_asking() { --asking_; }

  private:
    std::mutex mutex_;  // held for a moment
    std::optional<std::string> revision_;
    std::vector<Offer> offers_;
    std::atomic<std::size_t> asking_ = 0;
};

}  // namespace hamster::console
