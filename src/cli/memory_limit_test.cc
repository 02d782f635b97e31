#include "cli/memory_limit.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace hamster::cli {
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

}  // namespace
}  // namespace hamster::cli
