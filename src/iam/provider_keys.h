// The keys of OpenID providers, as the operator gave them or as the providers publish them. Only
// providers that the operator has approved are ever asked. One per I/O loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "iam/rules.h"
#include "iam/web_token.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::iam {

struct ProviderQuestion {
    std::string url;
    std::string form = {};           // not empty: it is a POST, and follows no redirect
    std::string authorization = {};  // the value of this header; then no redirect is followed
};
struct ProviderAnswer {
    int status = 0;
    std::string body;
};
// Ends in bounded time. It may be empty: nobody can be asked.
using Fetch =
    std::function<runtime::Task<Result<ProviderAnswer>>(runtime::World*, ProviderQuestion)>;

// The body of a GET that was answered with 200. `fetch` outlives the task.
runtime::Task<Result<std::string>> fetch_document(const Fetch* fetch, runtime::World* world,
                                                  std::string url);
// OpenID Connect Discovery 1.0, section 4.
std::string configuration_url(const std::string& issuer);

// That has issued the token, if it says the truth. InvalidIdentityToken.
Outcome<Entity> provider_of(const meta::View& view, const WebToken& token);

class ProviderKeys {
  public:
    ProviderKeys(runtime::World* world, Fetch fetch) : world_(world), fetch_(std::move(fetch)) {}
    // InvalidIdentityToken, IDPCommunicationError.
    runtime::Task<Outcome<>> verify(const WebToken* token, Entity provider);

  private:
    struct Known {
        std::vector<crypto::WebKey> keys;
        runtime::Time got;
        std::optional<runtime::Time> asked;
        bool has_failed = false;  // the last time
        std::size_t waiting = 0;
        runtime::Semaphore asking{1};
    };
    runtime::Task<void> refresh(Known* known, std::string issuer);
    runtime::Task<Result<std::vector<crypto::WebKey>>> ask(std::string issuer);

    runtime::World* world_;
    Fetch fetch_;
    std::map<std::string, Known> known_;  // by the id of the provider; nodes stay where they are
};

}  // namespace hamster::iam
