#include "node/budget.h"

#include <fmt/format.h>

#include <algorithm>

#include "runtime/real/drives/threads.h"
#include "shards/resource_share.h"

namespace hamster::node {

namespace {

// What a node needs of one limit.
struct Need {
    std::uint64_t of_node;
    std::uint64_t of_disk;
    std::uint64_t of_core;

    [[nodiscard]] std::uint64_t without_cores(const Options& options, std::size_t disks) const {
        return of_node + (of_disk * (disks + (options.disks.fast_dir.empty() ? 0 : 1)));
    }
    [[nodiscard]] std::uint64_t least(const Options& options, std::size_t disks) const {
        return without_cores(options, disks) + (of_core * options.machine.cores);
    }
    [[nodiscard]] std::uint64_t left_of(std::uint64_t limit, const Options& options,
                                        std::size_t disks) const {
        return limit - std::min(limit, least(options, disks));
    }
    // With a higher limit the process may use more cores, so this includes their whole share.
    [[nodiscard]] std::uint64_t enough(const Options& options, std::size_t disks) const {
        const std::uint64_t others = without_cores(options, disks);
        return others + (others / (runtime::real::kCoresTakeOneIn - 1)) + 1;
    }
};

// A node has 4 threads for its loops and watchdogs, 25 in its pools, 4 for the metadata store, and
// 7 of RocksDB and jemalloc. The other 16 are for backups, and for commands such as a container's
// health check. A disk has one thread in each of its drive's 7 pools, and 4 for its index.
constexpr Need kThreadsNeeded{56, 11, runtime::real::kThreadsOfCore};

constexpr std::uint64_t kLeastConnections = 8;  // of clients, and of the console
constexpr auto kLeastOpenTables = static_cast<std::uint64_t>(shards::kLeastTables);
constexpr std::uint64_t kLeastSegments = shards::FileCache::kLeast;
// A node has 20 descriptors for its loops, its other ports and other nodes. A disk has 12 for its
// directory, label, lock, probe, control socket and copy of the log. A segment has two.
constexpr Need kDescriptorsNeeded{20 + kLeastOpenTables + (2 * kLeastConnections),
                                  12 + kLeastOpenTables + (2 * kLeastSegments),
                                  runtime::real::kDescriptorsOfCore};

std::string node_with(std::size_t disks) {
    return fmt::format("a node with {} disk{}", disks, disks == 1 ? "" : "s");
}

}  // namespace

Result<void> check_limits(const Options& options, std::size_t disks) {
    std::string lacks;
    const std::uint64_t files = options.descriptor_limit;
    if (files != 0 && files < kDescriptorsNeeded.least(options, disks)) {
        lacks = fmt::format(
            "{} needs {} open files, but this process may have only {}. Set that many, or better "
            "65536, with {}",
            node_with(disks), kDescriptorsNeeded.enough(options, disks), files,
            runtime::real::kHowToRaiseDescriptors);
    }
    const runtime::real::TaskLimit& tasks = options.task_limit;
    if (tasks.available() < kThreadsNeeded.least(options, disks)) {
        const std::uint64_t enough = kThreadsNeeded.enough(options, disks);
        lacks += fmt::format(
            "{}{} needs {} tasks (threads), but {} leaves this process only {}. Set at least {} "
            "with {}",
            lacks.empty() ? "" : ". Also, ", node_with(disks), enough, tasks.source,
            tasks.available(), enough + tasks.of_others, tasks.how_to_raise);
    }
    if (lacks.empty()) return {};
    return fail(Code::kInvalid, lacks);
}

// Each part gets its usual share of the limit, as far as the parts before it have left that much.
void fit_to_descriptors(Options* options, std::size_t disks) {
    const std::uint64_t most = options->descriptor_limit;
    if (most == 0) return;
    std::uint64_t left = kDescriptorsNeeded.left_of(most, *options, disks);
    // Returns how many things a part may have. It has `least` already, and gets up to `more`.
    const auto take = [&left](std::uint64_t least, std::uint64_t usual, std::uint64_t more,
                              std::uint64_t descriptors_of_each) {
        const std::uint64_t count = std::clamp(usual, least, least + (more / descriptors_of_each));
        left -= (count - least) * descriptors_of_each;
        return count;
    };
    options->body_links = take(0, std::min<std::uint64_t>(most / 32, 4096), left / 2, 2);
    options->max_connections = static_cast<std::int64_t>(
        take(kLeastConnections, std::min<std::uint64_t>(most / 8 * 3, 10'000), left / 8 * 7, 1));
    options->console_connections = static_cast<std::int64_t>(
        take(kLeastConnections, std::min<std::uint64_t>(most / 32, 256), left / 4, 1));
    options->shards.open_segments =
        take(kLeastSegments * disks, std::min<std::uint64_t>(most / 8, 8192), left / 2, 2);
    // The other half of the rest is for a snapshot that arrives, and for files that are open
    // briefly.
    const std::uint64_t of_store = left / 4;
    const std::uint64_t tables = std::min<std::uint64_t>(most / 16, 512);
    options->shards.open_tables =
        static_cast<int>(take(kLeastOpenTables * disks, tables, of_store, 1));
    options->meta.store.open_tables = static_cast<int>(take(kLeastOpenTables, tables, of_store, 1));
}

std::uint64_t spare_threads(const Options& options, std::size_t disks) {
    return kThreadsNeeded.left_of(options.task_limit.available(), options, disks);
}

void fit_to_limits(Options* options, std::size_t disks) {
    fit_to_descriptors(options, disks);
    runtime::real::ElasticThreadPool::set_spare_threads(spare_threads(*options, disks));
}

}  // namespace hamster::node
