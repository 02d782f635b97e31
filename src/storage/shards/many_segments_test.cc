// Far more segments than the process may have files open: the store starts, reads, writes, compacts
// and starts again. On the real disk, with the limit of the process.
#include <sys/resource.h>

#include <cstring>
#include <fstream>

#include "runtime/testing/loops.h"
#include "shards/segment.h"
#include "shards/testing/store_scene.h"

namespace hamster::shards {
namespace {

using runtime::Task;
using runtime::World;

constexpr std::uint32_t kSegments = 20'000;
constexpr rlim_t kDescriptors = 1024;
constexpr std::size_t kShardBytes = 1000;

class FewDescriptors {
  public:
    FewDescriptors() {
        EXPECT_EQ(::getrlimit(RLIMIT_NOFILE, &before_), 0);
        const rlimit few{kDescriptors, before_.rlim_max};
        EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &few), 0);
    }
    FewDescriptors(const FewDescriptors&) = delete;
    FewDescriptors& operator=(const FewDescriptors&) = delete;
    ~FewDescriptors() { EXPECT_EQ(::setrlimit(RLIMIT_NOFILE, &before_), 0); }

  private:
    rlimit before_{};
};

// The bytes of a small segment that holds one shard, cut at its end as a restart does.
std::string segment_with(std::uint32_t id, const std::string& slice) {
    std::string file(kSegmentStart + base::kBlock, '\0');
    Header header;
    header.kind = Kind::kSegment;
    header.segment = id;
    header.generation = 1000 + id;
    header.stripe = static_cast<std::uint32_t>(Lane::kSmall);
    header.payload_hash = hash_payload({});
    auto* const bytes = reinterpret_cast<std::byte*>(file.data());
    encode_header(header, bytes);
    header.offset = base::kBlock;
    encode_header(header, bytes + base::kBlock);
    header.kind = Kind::kSlice;
    header.flags = kGroupStart;
    header.offset = kSegmentStart;
    header.length = static_cast<std::uint32_t>(slice.size());
    header.stripe = 0;
    header.blob = shard(id).blob;
    header.sequence = id;
    header.payload_hash = hash_payload(base::as_bytes(slice));
    encode_header(header, bytes + kSegmentStart);
    std::memcpy(file.data() + kSegmentStart + kHeaderBytes, slice.data(), slice.size());
    return file;
}

void make_segments(const std::string& data_dir) {
    const std::string dir = data_dir + "/shards/segments";
    std::filesystem::create_directories(dir);
    for (std::uint32_t id = 1; id <= kSegments; ++id) {
        std::ofstream out(segment_path(dir, id, Lane::kSmall), std::ios::binary);
        out << segment_with(id, pattern(id, kShardBytes));
        ASSERT_TRUE(out.good()) << id;
    }
}

Task<void> expect_shards(Store* store, std::uint64_t first, std::uint64_t step) {
    for (std::uint64_t i = first; i <= kSegments; i += step) {
        auto read = co_await store->read(shard(i), 0);
        EXPECT_TRUE(is_ok(read)) << i;
        if (!read) co_return;
        EXPECT_EQ(base::as_text(read->bytes()), pattern(i, kShardBytes)) << i;
    }
}

Task<bool> expect_some(Store* store, std::uint64_t first) {
    co_await expect_shards(store, first, 37);
    co_return true;
}

// On all loops at once.
Task<void> read_everywhere(runtime::real::Loops* loops, Store* store) {
    std::vector<Task<bool>> readers;
    std::uint64_t first = 1;
    for (World* world : loops->io()) {
        for (int i = 0; i < 8; ++i) {
            readers.push_back(runtime::run_on(world->executor, expect_some(store, first++)));
        }
    }
    auto done = co_await runtime::when_all(std::move(readers));
    EXPECT_EQ(done.size(), loops->io().size() * 8);
}

Task<void> write_and_compact(Store* store, std::uint64_t first) {
    for (std::uint64_t i = 0; i < 20; ++i) {
        const std::string slice = pattern(first + i, kShardBytes);
        auto put = co_await store->put(shard(first + i), buffer_of(slice));
        EXPECT_TRUE(is_ok(put));
    }
    for (int i = 0; i < 100; ++i) {
        auto compacted = co_await store->compact_one();
        EXPECT_TRUE(is_ok(compacted) && *compacted);
    }
}

Task<void> use_store(runtime::real::Loops* loops, std::uint64_t first_new) {
    base::Metrics metrics;
    World* const world = &loops->control();
    auto opened = co_await Store::open(world, "shards", kTiny, &metrics);
    EXPECT_TRUE(is_ok(opened));
    if (!opened) co_return;
    const std::unique_ptr<Store> store = std::move(*opened);
    EXPECT_GE(store->stats().shards, kSegments);
    co_await read_everywhere(loops, store.get());
    co_await write_and_compact(store.get(), first_new);
    // Dead segments are deleted; how soon depends on the machine.
    for (int i = 0; i < 600 && store->stats().segments >= kSegments; ++i) {
        co_await world->clock.sleep(std::chrono::milliseconds(100));
    }
    EXPECT_LT(store->stats().segments, kSegments);
    co_await expect_shards(store.get(), 1, 101);
    co_await store->stop();
}

TEST(ManySegments, AreServedWithFewDescriptors) {
    const runtime::real::TempDir dir;
    make_segments(dir.path());
    const FewDescriptors few;
    for (std::uint64_t round = 0; round < 2 && !testing::Test::HasFailure(); ++round) {
        auto loops = runtime::real::make_loops(dir.path(), 2);
        runtime::real::run_main(*loops, use_store(loops.get(), kSegments + 1 + round * 1000));
    }
}

}  // namespace
}  // namespace hamster::shards
