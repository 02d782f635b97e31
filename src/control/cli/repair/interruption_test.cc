#include "cli/repair/interruption.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>

#include "cli/terminal.h"

namespace hamster::cli::interruption_test {
namespace {

constexpr int kHasGoneOn = 42;

void interrupt_twice(bool has_stopped_service) {
    catch_interruptions();
    outlast_interruptions(has_stopped_service);
    (void)std::raise(SIGINT);
    (void)std::raise(SIGINT);
    ::_exit(is_interrupted() ? kHasGoneOn : 0);
}

TEST(RepairInterruptionDeathTest, ASecondSignalLeavesNoServiceStopped) {
    EXPECT_EXIT(interrupt_twice(false), ::testing::ExitedWithCode(kExitFailed), "");
    EXPECT_EXIT(interrupt_twice(true), ::testing::ExitedWithCode(kHasGoneOn), "started again");
}

}  // namespace
}  // namespace hamster::cli::interruption_test
