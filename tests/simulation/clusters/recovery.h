// The worst day: most voters are gone, or the metadata of all members. The operator recovers on any
// survivor, and the others come back in any order, with or without their metadata.
//
// What the others knew last may be lost then, so the histories of the clients have ended before.
#pragma once

#include <functional>

#include "clusters/clients.h"
#include "clusters/storage.h"

namespace hamster::simulation {

// What the scenario does meanwhile.
struct Waiting {
    // Runs until the condition holds, or for so long; answers whether it holds.
    std::function<bool(const std::function<bool()>&, runtime::Micros)> until;
    std::function<void(std::string_view when)> settle;
    std::function<void(std::string_view when)> become_redundant;
    // Runs ClusterClient::try_out(). Empty: all was served.
    std::function<std::string(Member*, Kind)> first_failure;
};

// The cluster is settled, and every shard is in its place.
void lose_majority_and_recover(ClientStage* stage, const Waiting& waiting);

}  // namespace hamster::simulation
