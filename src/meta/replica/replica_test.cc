// A replica that does not lead, towards a leader who refuses what it asks.
#include "meta/replica/replica.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "meta/testing/scene.h"
#include "runtime/sim/simulator.h"
#include "runtime/sync.h"

namespace hamster::meta::replica_test {
namespace {

class RefusingWire final : public Wire {
  public:
    explicit RefusingWire(std::string refusal) : refusal_(std::move(refusal)) {}
    void send(proto::RaftMessage /*message*/) override {}
    runtime::Task<Result<std::string>> ask(base::NodeId /*to*/, Ask /*what*/,
                                           std::string /*payload*/,
                                           runtime::Time /*deadline*/) override {
        ++times_asked_;
        co_return fail(Code::kUnavailable, refusal_);
    }
    [[nodiscard]] std::size_t times_asked() const { return times_asked_; }

  private:
    std::string refusal_;
    std::size_t times_asked_ = 0;
};

using Refused = std::optional<Result<proto::Answer>>;

runtime::Task<void> open_follower(runtime::World* world, GroupOptions options,
                                  base::Metrics* metrics, std::unique_ptr<meta::Replica>* out) {
    auto opened = co_await open_group(world, "meta", options, nullptr, metrics);
    EXPECT_TRUE(opened);
    if (opened) *out = std::move(*opened);
}

runtime::Task<void> propose_in_vain(meta::Replica* replica, Refused* out) {
    *out = co_await replica->propose(testing::create_bucket("photos", testing::kBucket));
}

runtime::Task<void> stop_follower(meta::Replica* replica) { co_await replica->stop(); }

// Until the proposer hears of it.
std::size_t times_asked(std::string refusal) {
    constexpr runtime::Micros kHeartbeat{100'000};
    runtime::sim::Simulator sim(1);
    runtime::sim::Machine& machine = sim.machine("m");
    runtime::World* const world = &machine.boot();
    base::Metrics metrics;
    RefusingWire wire(std::move(refusal));
    auto gate = std::make_unique<runtime::Gate>();
    std::unique_ptr<meta::Replica> replica;
    base::NodeId leader;
    leader.raw.back() = std::byte{1};
    GroupOptions options;
    options.self.raw.back() = std::byte{2};
    options.wal_file_bytes = 16 * base::kBlock;
    options.is_newcomer = true;
    options.wire = &wire;
    EXPECT_TRUE(sim.run_on(machine, open_follower(world, options, &metrics, &replica)));
    proto::RaftMessage heartbeat;
    heartbeat.set_from(std::string(leader.view()));
    heartbeat.set_to(std::string(options.self.view()));
    heartbeat.set_term(1);
    heartbeat.set_clock_ms(world->clock.unix_ms());
    heartbeat.mutable_append();
    replica->receive(heartbeat);
    Refused answer;
    runtime::spawn(world->executor, *gate, "propose", propose_in_vain(replica.get(), &answer));
    for (int i = 0; i < 200 && !answer; ++i) {
        replica->receive(heartbeat);
        sim.run_for(kHeartbeat);
    }
    EXPECT_TRUE(answer && !*answer);
    EXPECT_TRUE(sim.run_on(machine, stop_follower(replica.get())));
    machine.crash([&] {
        replica.reset();
        gate.reset();
    });
    return wire.times_asked();
}

// For 10 seconds either way. Who finds no leader is to find the next one soon.
TEST(Replica, WritersWhoHaveToWaitDoNotFloodTheLeader) {
    const std::size_t waiting = times_asked(std::string(raft::kWritersWait));
    EXPECT_GT(waiting, 15U);
    EXPECT_LT(waiting, 30U);
    EXPECT_GT(times_asked("this node does not lead the metadata"), 300U);
}

}  // namespace
}  // namespace hamster::meta::replica_test
