// Whether an item from elsewhere is something that this cluster could have made itself. Pure.
#pragma once

#include <string>

#include "proto/description.pb.h"

namespace hamster::transfer {

// A sentence. Empty: it is.
std::string flaw_of(const proto::Described& item);
std::string flaw_of(const proto::DescribedBucket& bucket);

}  // namespace hamster::transfer
