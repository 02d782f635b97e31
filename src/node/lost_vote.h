// A member that cannot read its vote, or tell which store is in use, does by itself what `hamster
// recover -rejoin` does. It does so only when the others have a leader without it: until then they
// may need what it has, and the damage may pass. Control loop, before the metadata is opened.
#pragma once

#include "node/data_dir.h"
#include "node/node.h"
#include "runtime/world.h"

namespace hamster::node {

// May wait for a minute. If the others have no leader it changes nothing, and opening the metadata
// says what is wrong. kClosed: the node is to stop.
runtime::Task<Result<void>> rejoin_if_vote_is_lost(runtime::World* control, const Options* options,
                                                   Identity* identity);

}  // namespace hamster::node
