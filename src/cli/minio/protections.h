// The variables that ask for a protection which Hamster does not give. To run without it would
// deceive the operator. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "cli/minio/variables.h"

namespace hamster::cli::minio {

// kInvalid, with a line for each.
Result<void> check_protections(Variables* variables, bool has_tls);

// The profile that gives a new store of this shape the parity of the storage class. Empty: the
// automatic one does. kInvalid: it can begin with none that does.
Result<std::string> profile_for_parity(const Variables& variables, std::size_t nodes,
                                       std::size_t disks_of_each);

}  // namespace hamster::cli::minio
