// Commands that hold something sealed under the cluster secret. While that is replaced, one may
// come too late: it is made again then, under the new secret.
#pragma once

#include <functional>

#include "meta/group.h"

namespace hamster::meta {

// As Group::propose(), with what `make` returns. Any loop.
runtime::Task<Result<proto::Answer>> propose_sealed(Group* group,
                                                    std::function<proto::Command()> make);

}  // namespace hamster::meta
