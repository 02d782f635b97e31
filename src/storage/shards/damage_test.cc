// Unreadable sectors and cut files cost the shards that they hit, and an error that passes none.
#include <vector>

#include "base/log.h"
#include "shards/reclaim.h"
#include "shards/record.h"
#include "shards/recovery.h"
#include "shards/testing/store_scene.h"

namespace hamster::shards::damage_test {
namespace {

constexpr std::uint64_t kShards = 6;  // the odd ones are large
constexpr std::size_t kBytes = 6000;
const char* const kSmall = "shards/segments/00000001.small";
const char* const kLarge = "shards/segments/00000002.large";
const char* const kIndex = "shards/index/content";
constexpr std::uint64_t kUsed = 14 * base::kBlock;  // of each file, at most
enum class Known { kAll, kNone, kNoIndex };         // by the index

// The node is down.
struct Node : StoreScene {
    explicit Node(Known known)
        : StoreScene(1, {.segment_bytes = 1, .small_segment_bytes = 1 << 19}) {
        EXPECT_TRUE(is_ok(open()));
        for (std::uint64_t i = 0; i < kShards; i += 2) {
            EXPECT_TRUE(is_ok(put(shard(i), pattern(i, kBytes))));
            EXPECT_TRUE(is_ok(write(shard(i + 1), i + 1, kBytes, 2, kBytes, 2 * kBytes)));
        }
        for (const char* path : {kSmall, kLarge}) {  // the crash leaves their sizes
            auto file = call(machine.world().disk.open(path, runtime::Disk::Mode::kReadWrite));
            EXPECT_TRUE(is_ok(call(file.value()->sync())));
        }
        if (known == Known::kAll) run(store->stop());
        crash_only();
        if (known == Known::kNoIndex) machine.remove_file(kIndex);
    }
    std::vector<ShardId> unreadable() {
        std::vector<ShardId> ids;
        for (std::uint64_t i = 0; i < kShards; ++i) {
            const bool is_whole = read(shard(i)) == pattern(i, kBytes) &&
                                  (i % 2 == 0 || read(shard(i), 1) == pattern(i + 1, kBytes)) &&
                                  call<void>(store->verify_commit_record(shard(i)));
            if (!is_whole) ids.push_back(shard(i));
        }
        return ids;
    }
    void free_what_can_be() {
        while (compact().value()) sleep(1);
        sleep(3000);
    }
    void spoil(const char* path, std::uint64_t from, std::uint64_t blocks) {
        for (std::uint64_t i = 0; i < blocks; ++i)
            machine.make_unreadable(path, from + i * base::kBlock);
    }
    // Twice: the second start knows of the damage only by the index.
    void expect_passing_loss(std::size_t most) {
        for (int start = 0; start < 2; ++start) {
            ASSERT_TRUE(is_ok(restart()));
            free_what_can_be();
            const std::size_t lost = unreadable().size();
            EXPECT_LE(lost, most);
            EXPECT_TRUE(lost == 0 || store->stats().corrupt_slices > 0);
        }
        machine.make_readable();
        ASSERT_TRUE(is_ok(restart()));
        free_what_can_be();
        EXPECT_EQ(unreadable().size(), 0U);
        EXPECT_EQ(store->stats().corrupt_slices, 0U);
        EXPECT_EQ(machine.size_of(kLarge), 0U);
    }
};

class Damage : public testing::TestWithParam<Known> {};
INSTANTIATE_TEST_SUITE_P(, Damage, testing::Values(Known::kAll, Known::kNone, Known::kNoIndex));

TEST_P(Damage, ASectorCostsOneShardWhileItIsUnreadable) {
    for (const char* path : {kSmall, kLarge}) {
        for (std::uint64_t at = 0; at < kUsed; at += base::kBlock) {
            SCOPED_TRACE(testing::Message() << path << " " << at);
            Node node(GetParam());
            ASSERT_TRUE(node.machine.make_unreadable(path, at));
            node.expect_passing_loss(at < kSegmentStart ? 0 : 1);
        }
    }
}

TEST_P(Damage, BothHeadersCostNothing) {
    Node node(GetParam());
    node.spoil(kSmall, 0, 2);
    node.spoil(kLarge, 0, 2);
    node.expect_passing_loss(0);
}

TEST_P(Damage, AWholeFileComesBack) {
    for (const char* path : {kSmall, kLarge}) {
        Node node(GetParam());
        node.spoil(path, 0, 128);
        node.expect_passing_loss(kShards);
    }
}

TEST_P(Damage, TheUnusedEndCostsNothingAndIsGivenBack) {
    Node node(GetParam());
    ASSERT_TRUE(node.machine.make_unreadable(kSmall, 500'000));
    ASSERT_TRUE(is_ok(node.restart()));
    EXPECT_TRUE(node.unreadable().empty());
    EXPECT_EQ(node.store->stats().corrupt_slices, 0U);
    EXPECT_TRUE(node.machine.is_readable(kSmall));
}

TEST_P(Damage, EachStartNamesTheShardsOfACutLargeSegment) {
    Node node(GetParam());
    node.machine.cut_file(kLarge, kUsed - 1);
    for (int start = 0; start < 2; ++start) {
        ASSERT_TRUE(is_ok(node.restart()));
        EXPECT_EQ(node.store->take_damaged(100), std::vector{shard(5)});
        node.free_what_can_be();
        EXPECT_EQ(node.unreadable(), std::vector{shard(5)});
    }
}

TEST(CutSegment, OneFromASmallerFileSystemIsNotTakenForIt) {
    static bool has_warned = false;
    for (const bool is_cut : {false, true}) {
        Node node(Known::kNone);
        node.options().small_segment_bytes *= 2;
        if (is_cut) node.machine.cut_file(kSmall, kUsed / 2);
        has_warned = false;
        base::set_log_sink([](base::LogLevel, std::string_view, std::string_view message) {
            has_warned = has_warned || message.contains("may be cut short");
        });
        EXPECT_TRUE(is_ok(node.restart()));
        base::set_log_sink(nullptr);
        EXPECT_EQ(has_warned, is_cut);
    }
}

TEST(CutSegment, TheStartNamesExactlyWhatIsGone) {
    for (const char* path : {kSmall, kLarge}) {
        for (std::uint64_t size = 0; size < kUsed; size += 3000) {
            Node node(Known::kAll);
            node.machine.cut_file(path, size);
            ASSERT_TRUE(is_ok(node.restart()));
            EXPECT_EQ(node.store->take_damaged(100), node.unreadable()) << path << " " << size;
        }
    }
}

TEST(UnreadRange, HasTheseBytesAndGoesWhenTheOperatorSaysSo) {
    Node node(Known::kNone);
    node.spoil(kSmall, kSegmentStart, 1);
    ASSERT_TRUE(is_ok(node.restart()));
    const std::string index = node.machine.durable_content(kIndex).value();
    EXPECT_TRUE(index.contains(std::string_view("u\0\0\0\1\0\0\x20\0\0\0\x40\0", 13)));
    std::string value;
    base::put_be64(value,
                   decode_header(base::as_bytes(node.machine.durable_content(kSmall).value()))
                       .value()
                       .generation);
    base::put_be32(value, 3);
    EXPECT_TRUE(index.contains(value));
    node.options().accept_lost_segments = true;
    ASSERT_TRUE(is_ok(node.restart()));
    node.free_what_can_be();
    EXPECT_TRUE(node.machine.is_readable(kSmall));
    EXPECT_EQ(node.unreadable(), std::vector{shard(0)});
}

TEST(UnreadRange, NoPayloadPassesForARecordWhileTheGenerationIsUnknown) {
    Header inner;
    inner.segment = 1;
    inner.offset = kSegmentStart + base::kBlock;
    inner.blob = shard(2).blob;
    inner.payload_hash = hash_payload({});
    base::Buffer payload = buffer_of(pattern(1, kBytes));
    encode_header(inner, payload.data() + base::kBlock - kHeaderBytes);
    StoreScene scene;
    ASSERT_TRUE(is_ok(scene.open()));
    ASSERT_TRUE(is_ok(scene.put(shard(1), std::string(base::as_text(payload.bytes())))));
    scene.crash_only();
    scene.machine.remove_file(kIndex);
    for (std::uint64_t at = 0; at < inner.offset; at += base::kBlock) {
        ASSERT_TRUE(scene.machine.make_unreadable(kSmall, at));
    }
    ASSERT_TRUE(is_ok(scene.restart()));
    EXPECT_EQ(scene.store->stats().shards, 0U);
}

TEST(FullDisk, ASegmentWhoseSyncFoundNoSpaceStillGivesSpaceBack) {
    Node node(Known::kAll);
    Core core(&node.machine.boot(), "shards", node.options(), node.metrics.get());
    Reclaimer reclaimer(&core);
    Recovery recovery(&core, &reclaimer);
    ASSERT_TRUE(is_ok(node.call(recovery.run())));
    const SegmentRef segment = core.table.find(2);
    const std::uint64_t before = segment->disk;
    core.poison(segment.get(), {Code::kNoSpace, "sync"});
    reclaimer.add({{segment->id, segment->generation, kSegmentStart, base::kBlock}});
    node.run(reclaimer.run());
    EXPECT_EQ(segment->disk, before - base::kBlock);
}

TEST(FailedDisk, KeepsItsIndex) {
    Node node(Known::kAll);
    const auto index = node.machine.durable_content(kIndex);
    node.machine.set_faults({.read_eio_ppm = 1'000'000});
    EXPECT_TRUE(fails_with(node.restart(), Code::kIo));
    EXPECT_TRUE(node.machine.durable_content(kIndex) == index);
}

TEST(Removals, ManySmallOnesOutliveACrash) {
    StoreScene scene;
    ASSERT_TRUE(is_ok(scene.open()));
    std::vector<ShardId> half;  // so that no segment becomes empty
    for (std::uint64_t n = 1; n <= 600; ++n) {
        ASSERT_TRUE(is_ok(scene.put(shard(n), "x")));
        if (n % 2 == 0) half.push_back(shard(n));
    }
    ASSERT_TRUE(is_ok(scene.stop_and_restart()));
    scene.sleep(3000);
    ASSERT_TRUE(is_ok(scene.remove(half)));
    scene.sleep(1500);
    ASSERT_TRUE(is_ok(scene.restart()));
    EXPECT_EQ(scene.store->list(std::nullopt, 1000)->size(), 300U);
}

TEST(FullDisk, ARemovedShardThatACrashBringsBackIsNoAlarm) {
    Node node(Known::kAll);
    ASSERT_TRUE(is_ok(node.restart()));
    node.sleep(3000);
    node.machine.set_faults({.capacity_bytes = base::kBlock});
    ASSERT_TRUE(is_ok(node.remove({shard(3)})));
    node.sleep(3000);
    node.crash_only();
    node.machine.set_faults({});
    ASSERT_TRUE(is_ok(node.restart()));
    node.free_what_can_be();
    EXPECT_EQ(node.store->stats().corrupt_slices, 0U);
    EXPECT_EQ(node.store->take_damaged(100), std::vector{shard(3)});
}

}  // namespace
}  // namespace hamster::shards::damage_test
