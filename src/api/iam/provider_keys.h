// Verifies the signatures of web identity tokens with the public keys of their OpenID Connect
// provider. The keys are either configured by the operator, or fetched from the provider and cached
// for a few minutes. Requests go only to providers that the operator has approved. Each I/O loop
// has its own ProviderKeys.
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

struct ProviderHttpRequest {
    std::string url;
    std::string form = {};           // not empty: it is a POST, and follows no redirect
    std::string authorization = {};  // the value of this header; then no redirect is followed
};
struct ProviderHttpResponse {
    int status = 0;
    std::string body;
};
// Sends one HTTP request, with a timeout. If the function is empty, no provider can be reached.
using Fetch = std::function<runtime::Task<Result<ProviderHttpResponse>>(runtime::World*,
                                                                        ProviderHttpRequest)>;

// Returns the body of a GET, which must be answered with 200. `fetch` must outlive the task.
runtime::Task<Result<std::string>> fetch_document(const Fetch* fetch, runtime::World* world,
                                                  std::string url);
// Returns the URL of the issuer's configuration (OpenID Connect Discovery 1.0, section 4).
std::string configuration_url(const std::string& issuer);

// Returns the provider that the token claims as its issuer. Fails with InvalidIdentityToken if that
// is unknown or not approved.
Outcome<Entity> provider_of(const meta::View& view, const WebToken& token);

class ProviderKeys {
  public:
    ProviderKeys(runtime::World* world, Fetch fetch) : world_(world), fetch_(std::move(fetch)) {}
    // Fails with InvalidIdentityToken, or with IDPCommunicationError if the keys cannot be fetched.
    runtime::Task<Outcome<>> verify(const WebToken* token, Entity provider);

  private:
    // The cached keys of one provider. `got` is the time of the last successful fetch, and `asked`
    // that of the last attempt.
    struct Known {
        std::vector<crypto::JsonWebKey> keys;
        runtime::Time got;
        std::optional<runtime::Time> asked;
        bool has_failed = false;  // the last time
        std::size_t waiting = 0;
        runtime::Semaphore asking{1};
    };
    runtime::Task<void> refresh(Known* known, std::string issuer);
    runtime::Task<Result<std::vector<crypto::JsonWebKey>>> ask(std::string issuer);

    runtime::World* world_;
    Fetch fetch_;
    std::map<std::string, Known> known_;  // by the id of the provider; entries keep their address
};

}  // namespace hamster::iam
