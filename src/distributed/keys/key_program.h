// Protects the cluster's master keys with an external program that the operator supplies, and that
// can call any key management service or HSM. The program wraps (encrypts) a key before it is
// stored in the metadata, and unwraps it when a node needs it. It runs on the blocking thread pool.
#pragma once

#include <memory>
#include <string>

#include "crypto/key_wrapper.h"

namespace hamster::keys {

// `path wrap` gets a key of 32 bytes and prints the wrapped form. `path unwrap` gets that and
// prints the key: raw, in hex or in base64. `wraps` is false for the program of -old-master-key,
// which is only used to unwrap. Fails with kInvalid if `path` is not executable.
Result<std::shared_ptr<crypto::KeyWrapper>> make_key_program(const std::string& path, bool wraps);

}  // namespace hamster::keys
