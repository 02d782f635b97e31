#include "node/space_reserve.h"

#include <gtest/gtest.h>

#include "runtime/sim/simulator.h"

namespace hamster::node {
namespace {

class ReserveUnderQuota : public ::testing::Test {
  protected:
    static constexpr std::uint64_t kReserveBytes = 16U << 20U;
    ReserveUnderQuota() {
        reserve_.start([] { return false; });
        sim_.run_for(std::chrono::seconds(1));
        machine_.set_faults({.quota_bytes = machine_.allocated_bytes()});
    }
    void TearDown() override { run(reserve_.stop()); }
    void run(runtime::Task<void> task) { EXPECT_TRUE(sim_.run_on(machine_, std::move(task))); }
    runtime::Task<void> write(Result<void>* written) {
        *written = co_await runtime::write_file(&world_.disk, "file", "x");
    }
    bool can_write() {
        Result<void> written;
        run(write(&written));
        return written.has_value();
    }

    runtime::sim::Simulator sim_{1};
    runtime::sim::Machine& machine_ = sim_.machine("n1");
    runtime::World& world_ = machine_.boot();
    jobs::Runner runner_{&world_};
    SpaceReserve reserve_{&world_, &runner_, kReserveBytes, 1U << 20U};
};

TEST_F(ReserveUnderQuota, TheDiskIsFullUntilTheQuotaIsRaised) {
    EXPECT_FALSE(can_write());
    EXPECT_GT(world_.disk.space()->free_bytes, kReserveBytes);
    sim_.run_for(std::chrono::seconds(20));
    EXPECT_LT(world_.disk.space()->free_bytes, kReserveBytes);
    EXPECT_TRUE(can_write());

    machine_.set_faults({});
    sim_.run_for(std::chrono::seconds(10));
    EXPECT_GT(world_.disk.space()->free_bytes, kReserveBytes);
    EXPECT_GE(machine_.allocated_bytes(), kReserveBytes);
}

TEST_F(ReserveUnderQuota, AStartGetsRoomBeforeAWriteFails) {
    run(reserve_.make_room_to_start());
    EXPECT_TRUE(can_write());
}

}  // namespace
}  // namespace hamster::node
