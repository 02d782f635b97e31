// Proposes a command that holds a value sealed under the cluster secret. If the secret was replaced
// meanwhile, apply refuses the command; it is then made again under the new secret.
#pragma once

#include <functional>

#include "meta/group.h"

namespace hamster::meta {

// As Group::propose(), with what `make` returns. Any loop.
runtime::Task<Result<proto::Answer>> propose_sealed(Group* group,
                                                    std::function<proto::Command()> make);

}  // namespace hamster::meta
