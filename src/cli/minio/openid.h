// MINIO_IDENTITY_OPENID_...: each set of them is a client at a provider.
#pragma once

#include <string>
#include <vector>

#include "cli/minio/variables.h"
#include "iam/provider_keys.h"
#include "node/declared.h"

namespace hamster::cli::minio {

struct OpenIdClient {
    std::string variable = {};  // that has `config_url`
    std::string config_url = {};
    std::string issuer = {};  // empty: the provider has not told it
    proto::TokenRule rule = {};
    proto::SignIn sign_in = {};
    std::string secret = {};
};

Result<std::vector<OpenIdClient>> read_openid_clients(Variables* variables);

// The URL does not tell whether the issuer ends with a slash, or has another host. A provider that
// does not answer gets a warning. It runs loops of its own.
Result<void> ask_for_issuers(const iam::Fetch& fetch, std::vector<OpenIdClient>* clients);

// As in MinIO, a provider whose variables are gone lets nobody in any more.
node::Declared providers_of(std::vector<OpenIdClient> clients);

}  // namespace hamster::cli::minio
