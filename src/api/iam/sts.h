// The operations of AWS's Security Token Service (STS), which issue temporary keys. Each such key
// is a row of the metadata (sessions.h), so it can be revoked like any other key. The functions are
// handlers in the table of operations.h; unlike those of IAM, they authorize the request
// themselves.
//   https://docs.aws.amazon.com/STS/latest/APIReference/
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> get_caller_identity(Call& call);
Outcome<> get_session_token(Call& call);
Outcome<> get_federation_token(Call& call);
Outcome<> assume_role(Call& call);
Outcome<> assume_role_with_web_identity(Call& call);

}  // namespace hamster::iam
