// The identity behind a request (an IAM principal), in the form that policy evaluation needs, and
// functions that build the ARNs of such identities. The kinds and their names are those of AWS:
// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_principal.html
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace hamster::access {

// The strings are views, which the code that evaluates the request must keep alive. Fields that a
// kind of caller does not have stay empty.
struct Caller {
    enum class Kind : std::uint8_t {
        kAnonymous,      // nothing but the kind
        kRoot,           // the account itself
        kUser,           // also with temporary credentials of GetSessionToken
        kRoleSession,    // of AssumeRole and its relatives
        kFederatedUser,  // of GetFederationToken
        kWebIdentity,    // who assumes a role with a token; `arn` is the provider
        kService,        // `arn` is its name, such as logging.s3.amazonaws.com
    };
    Kind kind = Kind::kAnonymous;
    std::string_view account = {};       // 12 digits
    std::string_view arn = {};           // as the functions below write it
    std::string_view parent_arn = {};    // of a session: its role, or the user who federated
    std::string_view name = {};          // aws:username, of users only
    std::string_view id = {};            // aws:userid; of a role's session "ROLE-ID:session"
    std::string_view canonical_id = {};  // the ID that S3 shows for an owner
};

std::string root_arn(std::string_view account);
// `path` begins and ends with a slash; it is "/" for most.
std::string user_arn(std::string_view account, std::string_view path, std::string_view name);
std::string role_arn(std::string_view account, std::string_view path, std::string_view name);
std::string role_session_arn(std::string_view account, std::string_view role,
                             std::string_view session);
std::string federated_user_arn(std::string_view account, std::string_view name);

}  // namespace hamster::access
