// The IAM operations on OpenID Connect providers, whose tokens can be exchanged for temporary keys
// with AssumeRoleWithWebIdentity. Nodes send requests to a provider's URL, so one that anybody but
// root creates is unusable until the operator approves it. Each function is a handler in the table
// of operations.h, which has authorized the request and put the provider in `call.subject`.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> update_thumbprints(Call& call);
Outcome<> create_provider(Call& call);
Outcome<> get_provider(Call& call);
Outcome<> list_providers(Call& call);
Outcome<> add_client_id(Call& call);
Outcome<> remove_client_id(Call& call);

}  // namespace hamster::iam
