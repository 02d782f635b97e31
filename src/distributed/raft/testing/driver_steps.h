// Steps that the tests of the driver share.
#pragma once

#include <gtest/gtest.h>

#include "raft/driver/driver.h"
#include "raft/testing/driver_scene.h"

namespace hamster::raft::driver_test {

using namespace testing;

inline bool is_settled(Cluster& cluster) {
    Member* const leader = cluster.leader();
    return leader != nullptr && std::ranges::all_of(cluster.members, [&](Member& member) {
               return member.applied.size() == leader->applied.size() &&
                      leader->driver->core().log().last().index == member.driver->applied();
           });
}

inline Task<void> read_on(Member* member, std::optional<std::string>* why) {
    auto done = co_await member->driver->read_barrier();
    *why = done ? "" : done.error().context;
}

// Empty: the read was confirmed.
inline std::string why_not_read(Cluster& cluster, Member& member) {
    std::optional<std::string> why;
    runtime::spawn(member.machine->world().executor, *member.gate, "read", read_on(&member, &why));
    EXPECT_TRUE(cluster.sim.run_until([&] { return why.has_value(); }, Micros(5'000'000)));
    return why.value_or("no answer");
}

// Proposes through whoever leads until `done`.
template <class Done>
bool work_until(Cluster& cluster, Done done) {
    for (int i = 0; i < 400 && !done(); ++i) {
        if (Member* leader = cluster.leader()) {
            runtime::World& world = leader->machine->world();
            std::string text = "command " + std::to_string(++cluster.proposed);
            runtime::spawn(world.executor, *leader->gate, "propose",
                           propose(leader, std::move(text)));
        }
        cluster.sim.run_for(Micros(50'000));
    }
    return done();
}

}  // namespace hamster::raft::driver_test
