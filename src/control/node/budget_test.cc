#include "node/budget.h"

#include <gtest/gtest.h>

#include <string>

#include "shards/resource_share.h"

namespace hamster::node::budget_test {
namespace {

constexpr std::uint64_t kPlenty = 1U << 20U;

Options limited(std::size_t cores, std::uint64_t tasks, std::uint64_t descriptors) {
    Options options;
    options.task_limit = {tasks, 0, "pids.max", runtime::real::kHowToRaiseCgroupTasks};
    options.descriptor_limit = descriptors;
    options.machine.cores = runtime::real::cores_within(cores, tasks, descriptors);
    return options;
}

std::uint64_t number_named(const Error& refusal) {
    return std::stoull(refusal.context.substr(refusal.context.find("needs ") + 6));
}

// What the stores and the clients may open.
std::uint64_t promised(const Options& options, std::size_t disks) {
    const shards::ResourceShare share = shards::share_of(options.shards, disks);
    return (disks * ((2 * share.open_segments) + static_cast<std::uint64_t>(share.open_tables))) +
           static_cast<std::uint64_t>(options.meta.store.open_tables + options.max_connections);
}

TEST(Budget, NoPartTakesTheDescriptorsOfAnother) {
    for (std::uint64_t most = 256; most <= kPlenty; most += most / 3) {
        Options options = limited(4, kPlenty, most);
        fit_to_descriptors(&options, 1);
        const std::uint64_t with_snapshot =
            promised(options, 1) + static_cast<std::uint64_t>(options.meta.store.open_tables);
        EXPECT_LE(with_snapshot + 32, most);
        EXPECT_GE(with_snapshot, std::min<std::uint64_t>(most / 2, 20'000));
    }
}

TEST(Budget, LoopsAndDisksAreCountedBeforeConnections) {
    for (const std::size_t disks : {1U, 4U, 24U, 60U}) {
        for (std::uint64_t most = 100; most <= kPlenty; most += most / 7) {
            Options options = limited(256, kPlenty, most);
            if (!check_limits(options, disks)) continue;
            fit_to_descriptors(&options, disks);
            const std::uint64_t others = (8 * options.machine.cores) + (12 * disks) +
                                         (2 * options.body_links) +
                                         static_cast<std::uint64_t>(options.console_connections);
            EXPECT_LE(promised(options, disks) + others + 20, most) << disks;
        }
    }
}

TEST(Budget, TheNumberThatARefusalNamesIsEnough) {
    for (const std::size_t cores : {1U, 4U, 256U}) {
        for (std::size_t disks = 1; disks <= 64; ++disks) {
            const auto files = check_limits(limited(cores, kPlenty, 64), disks);
            ASSERT_FALSE(files);
            EXPECT_TRUE(files.error().context.contains("LimitNOFILE"));
            EXPECT_TRUE(check_limits(limited(cores, kPlenty, number_named(files.error())), disks));
            const auto tasks = check_limits(limited(cores, 40, kPlenty), disks);
            ASSERT_FALSE(tasks);
            EXPECT_TRUE(tasks.error().context.contains("--pids-limit"));
            EXPECT_TRUE(check_limits(limited(cores, number_named(tasks.error()), kPlenty), disks));
        }
    }
}

TEST(Budget, CommonLimitsOfContainersAreEnough) {
    EXPECT_TRUE(check_limits(limited(256, 100, 1024), 1));
    const Options large = limited(256, 1024, 65'536);
    EXPECT_TRUE(check_limits(large, 60));
    EXPECT_EQ(large.machine.cores, 28U);
    EXPECT_EQ(spare_threads(large, 60), 140U);
    EXPECT_EQ(limited(256, kPlenty, 65'536).machine.cores, 256U);
}

}  // namespace
}  // namespace hamster::node::budget_test
