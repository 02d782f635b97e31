// Proposes a metadata command that contains a value, such as a secret key, that is encrypted
// ("sealed") under the cluster secret, the key that all members share. If the cluster secret was
// rotated meanwhile, the state machine refuses the command. It is then built again, under the new
// secret, and retried.
#pragma once

#include <functional>

#include "meta/group.h"

namespace hamster::meta {

// Like Group::propose(), with the command that `make` returns for each attempt. Any loop.
runtime::Task<Result<proto::Answer>> propose_sealed(Group* group,
                                                    std::function<proto::Command()> make);

}  // namespace hamster::meta
