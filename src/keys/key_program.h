// Wraps master keys with a program of the operator, which can call any key service or HSM.
#pragma once

#include <memory>
#include <string>

#include "crypto/key_wrapper.h"

namespace hamster::keys {

// `path wrap` gets a key of 32 bytes and prints what is to be kept; `path unwrap` gets that and
// prints the key, as it is, in hex or in base64. Without `wraps` it is the old master key, and is
// asked only to unwrap.
Result<std::shared_ptr<crypto::KeyWrapper>> make_key_program(const std::string& path, bool wraps);

}  // namespace hamster::keys
