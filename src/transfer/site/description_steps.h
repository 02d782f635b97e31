// Compares two descriptions: the commands that make a cluster with the one have the other. It has
// no rules about what may change. It never deletes a bucket or a master key. Pure but for nonces.
#pragma once

#include <string>
#include <vector>

#include "iam/keys.h"
#include "proto/commands.pb.h"
#include "transfer/site/description.h"

namespace hamster::transfer {

struct DescriptionStep {
    std::string item;  // if a step fails, the later ones of its item must be left out
    // ChangeAccess lacks its revision. PutMasterKey has only the name: KeyRing::create() makes it.
    proto::Command command;
};

// What takes access away comes first, and what gives it comes last. `goal` has an id for each of
// its buckets.
std::vector<DescriptionStep> steps_between(const Description& now, const Description& goal,
                                           const iam::KeyMaker& maker);

}  // namespace hamster::transfer
