// Helpers for a remote: another S3 store whose address and key pair are kept in the metadata
// (proto::Remote), for an import or for replication. They validate what the operator enters,
// encrypt ("seal") and decrypt the secret key with the cluster secret (the key that all members
// share), and create an S3 client for the remote. They can be called on any event loop.
#pragma once

#include <memory>
#include <string_view>

#include "proto/transfer.pb.h"
#include "s3client/client.h"
#include "transfer/context.h"

namespace hamster::transfer {

// Fails with kInvalid unless the token can be sent in an HTTP header. It may be empty.
Result<void> check_session_token(std::string_view token);
// Encrypts `secret_key` into `remote`, whose name and access key id must be set already. For
// temporary credentials, `secret_key` ends with the session token, whose length is
// Remote.token_bytes.
void seal_remote_secret(const Context& context, std::string_view secret_key, proto::Remote* remote);
Result<std::string> open_remote_secret(const Context& context, const proto::Remote& remote);

// Returns a hint to append to `failure`, an error message of OpenSSL or of the HTTP client. The
// hint may be empty.
const char* advice_on_tls(std::string_view url, std::string_view failure);

// Normalizes an address to the form that a Remote stores. A kInvalid error says what is wrong, and
// never quotes a password.
Result<std::string> remote_url(std::string_view typed);
// Creates a client for the event loop of `context`. It can be aborted, and never connects to a
// link-local address unless the remote has `is_named_on_node` set.
Result<std::unique_ptr<s3client::Client>> client_for(const Context& context,
                                                     const proto::Remote& remote);

}  // namespace hamster::transfer
