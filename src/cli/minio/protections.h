// The variables that ask for a protection which Hamster does not give. To run without it would
// deceive the operator. Pure.
#pragma once

#include <cstddef>

#include "cli/minio/variables.h"

namespace hamster::cli::minio {

// kInvalid, with a line for each.
Result<void> check_protections(Variables* variables, bool has_tls);

// kInvalid: a new store of this shape gets less parity than the storage class asks for.
Result<void> check_parity(const Variables& variables, std::size_t nodes, std::size_t disks_of_each);

}  // namespace hamster::cli::minio
