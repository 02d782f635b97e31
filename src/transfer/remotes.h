// Seals the secret key of a remote, and makes a client for it. Any loop.
#pragma once

#include <memory>
#include <string_view>

#include "proto/transfer.pb.h"
#include "s3client/client.h"
#include "transfer/context.h"

namespace hamster::transfer {

// kInvalid unless it can go into a header. It may be empty.
Result<void> check_session_token(std::string_view token);
// `remote` has its name and its access key id already. The secret of temporary keys ends with their
// session token, as Remote.token_bytes says.
void seal_remote_secret(const Context& context, std::string_view secret_key, proto::Remote* remote);
Result<std::string> open_remote_secret(const Context& context, const proto::Remote& remote);

// What to append to these words of OpenSSL or of the HTTP client. It may be empty.
const char* advice_on_tls(std::string_view url, std::string_view failure);

// The address as a Remote keeps it. kInvalid says what is wrong, and does not quote a password.
Result<std::string> remote_url(std::string_view typed);
// For the loop of `context`. It can be aborted, and never connects to a link-local address unless
// the remote is_named_on_node.
Result<std::unique_ptr<s3client::Client>> client_for(const Context& context,
                                                     const proto::Remote& remote);

}  // namespace hamster::transfer
