// Certificates, keys and CAs in PEM files, read as text_file.h reads, and the CAs of the system.
// For this room only. Blocks.
#pragma once

#include <openssl/ssl.h>

#include <string>

#include "base/result.h"

namespace hamster::runtime::real {

// What a server shows: its own certificate first, then those above it.
Result<void> use_chain_file(SSL_CTX* context, const std::string& path);
Result<void> use_key_file(SSL_CTX* context, const std::string& path);

// Makes a client trust the CAs in this file or this text, and no others; neither: the system's.
Result<void> trust_cas(SSL_CTX* context, const std::string& ca_path, const std::string& ca_pem);
// Changes when the file of these CAs is replaced.
std::string stamp_of_cas(const std::string& ca_path);

}  // namespace hamster::runtime::real
