// Opens connections to a server: over each address of its name, or through a proxy.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "http/proxy.h"
#include "http/url.h"
#include "runtime/world.h"

namespace hamster::http {

using Dialed = Result<std::unique_ptr<runtime::Stream>>;

// Ends the connections of one client, also those that are still being opened. One loop.
class Breaker {
  public:
    // Until it is dropped, which must be no later than its stream, trip() closes that stream.
    using Watch = std::shared_ptr<std::function<void()>>;
    [[nodiscard]] Watch watch(runtime::Stream* stream);
    void trip();
    [[nodiscard]] bool is_tripped() const { return is_tripped_; }

  private:
    std::vector<Watch::weak_type> watches_;
    bool is_tripped_ = false;
};

// Judges an address, as Network::connect() takes it. Its error says why it must not be dialed.
using AddressGuard = std::function<Result<void>(std::string_view address)>;

// To the first of these addresses that accepts. One that is silent leaves time for the others.
// With a `breaker`, which outlives the call, a silent one is dialed anew every two seconds: the
// World cannot cancel that.
runtime::Task<Dialed> connect_any(runtime::World* world, std::vector<std::string> addresses,
                                  runtime::Time deadline, Breaker* breaker = nullptr);

// Without TLS yet.
runtime::Task<Dialed> dial(runtime::World* world, Origin origin, runtime::Time deadline,
                           Breaker* breaker, AddressGuard guard = {});

// The same with CONNECT. The proxy resolves the name.
runtime::Task<Dialed> dial_through(runtime::World* world, Proxy proxy, Origin origin,
                                   runtime::Time deadline, Breaker* breaker);

}  // namespace hamster::http
