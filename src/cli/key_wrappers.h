// Turns the flags -master-key-file, -master-key-command, -master-key-vault and -old-master-key into
// the objects that protect master keys outside of the cluster.
#pragma once

#include "cli/args.h"
#include "cli/terminal.h"
#include "crypto/key_wrapper.h"

namespace hamster::cli {

// `random` outlives them.
Result<crypto::KeyWrappers> key_wrappers(const Args& args, const Terminal& terminal,
                                         crypto::KeySource* random);
// Of `init`, before which nothing was told.
Result<crypto::KeyWrappers> first_key_wrappers(const Args& args, const Terminal& terminal,
                                               crypto::KeySource* random);

}  // namespace hamster::cli
