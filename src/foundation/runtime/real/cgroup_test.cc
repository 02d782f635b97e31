#include "runtime/real/cgroup.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace hamster::runtime::real::cgroup_test {
namespace {

class MemoryLimit : public ::testing::Test {
  public:
    ~MemoryLimit() override { std::filesystem::remove_all(root_); }

  protected:
    void write(const std::string& path, const std::string& text) const {
        std::filesystem::create_directories(std::filesystem::path(root_ + path).parent_path());
        std::ofstream(root_ + path) << text << "\n";
    }
    [[nodiscard]] std::uint64_t limit() const { return memory_limit(1000, root_); }
    [[nodiscard]] std::size_t cores() const { return core_limit(64, root_); }
    [[nodiscard]] TaskLimit tasks() const { return cgroup_task_limit(root_); }

  private:
    std::string root_ = ::testing::TempDir() + "/hamster-memory-" + std::to_string(::getpid());
};

TEST_F(MemoryLimit, IsTheMachinesWhereNothingSaysLess) {
    EXPECT_EQ(limit(), 1000U);
    write("/proc/self/cgroup", "0::/");
    write("/sys/fs/cgroup/memory.max", "max");
    write("/sys/fs/cgroup/memory.high", "2000");
    EXPECT_EQ(limit(), 1000U);
}

TEST_F(MemoryLimit, IsTheLowestOfTheCgroupAndThoseAbove) {
    write("/proc/self/cgroup", "0::/system.slice/hamster.service");
    write("/sys/fs/cgroup/other.slice/memory.max", "1");
    write("/sys/fs/cgroup/system.slice/hamster.service/memory.max", "900");
    EXPECT_EQ(limit(), 900U);
    write("/sys/fs/cgroup/system.slice/memory.high", "800");
    EXPECT_EQ(limit(), 800U);
}

TEST_F(MemoryLimit, IsFoundInAContainerOfVersion1) {
    write("/proc/self/cgroup", "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n0::/");
    write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "700");
    EXPECT_EQ(limit(), 700U);
}

using CoreLimit = MemoryLimit;

TEST_F(CoreLimit, IsTheLowestQuotaRoundedUp) {
    EXPECT_EQ(cores(), 64U);
    write("/proc/self/cgroup", "0::/pod/cri:hamster");
    write("/sys/fs/cgroup/pod/cri:hamster/cpu.max", "max 100000");
    EXPECT_EQ(cores(), 64U);
    write("/sys/fs/cgroup/pod/cpu.max", "250000 100000");
    EXPECT_EQ(cores(), 3U);
    write("/sys/fs/cgroup/pod/cri:hamster/cpu.max", "1000 100000");
    EXPECT_EQ(cores(), 1U);
}

TEST_F(CoreLimit, IsFoundInAContainerOfVersion1) {
    write("/proc/self/cgroup", "6:cpuset:/other\n5:cpuacct,cpu:/docker/1\n0::/");
    write("/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
    EXPECT_EQ(cores(), 64U);
    write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "200000");
    EXPECT_EQ(cores(), 2U);
}

using LimitOfTasks = MemoryLimit;

TEST_F(LimitOfTasks, IsThatOfTheCgroupWhichLeavesTheFewest) {
    EXPECT_EQ(tasks().available(), UINT64_MAX);
    write("/proc/self/cgroup", "0::/pod/hamster");
    write("/proc/self/task/1/comm", "hamster");
    write("/sys/fs/cgroup/pod/hamster/pids.max", "max");
    EXPECT_EQ(tasks().available(), UINT64_MAX);
    write("/sys/fs/cgroup/pod/hamster/pids.max", "1000");
    write("/sys/fs/cgroup/pod/hamster/pids.current", "1");
    EXPECT_EQ(tasks().available(), 1000U);
    write("/sys/fs/cgroup/pod/pids.max", "1024");
    write("/sys/fs/cgroup/pod/pids.current", "101");
    EXPECT_EQ(tasks().available(), 924U);
    EXPECT_TRUE(tasks().source.ends_with("/sys/fs/cgroup/pod/pids.max"));
}

TEST_F(LimitOfTasks, IsFoundInAContainerOfVersion1) {
    write("/proc/self/cgroup", "8:pids:/docker/1\n0::/");
    write("/sys/fs/cgroup/pids/pids.max", "2048");
    EXPECT_EQ(tasks().available(), 2048U);
}

}  // namespace
}  // namespace hamster::runtime::real::cgroup_test
