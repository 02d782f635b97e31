// Loads certificates, private keys and trusted CAs from PEM files into an OpenSSL context, and
// finds the system's CA bundle. The files are read through text_file.h. All functions block.
// Private to the runtime module.
#pragma once

#include <openssl/ssl.h>

#include <string>

#include "base/result.h"

namespace hamster::runtime::real {

// Loads the chain that a server presents: its own certificate first, then the issuers.
Result<void> use_chain_file(SSL_CTX* context, const std::string& path);
Result<void> use_key_file(SSL_CTX* context, const std::string& path);

// Makes a client trust only the CAs in the file `ca_path` or the text `ca_pem`. If both are empty,
// it trusts the system's CAs.
Result<void> load_trusted_cas(SSL_CTX* context, const std::string& ca_path,
                              const std::string& ca_pem);
// Returns a value that changes when the CA file is replaced.
std::string ca_file_stamp(const std::string& ca_path);

}  // namespace hamster::runtime::real
