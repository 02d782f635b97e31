// A node alone whose metadata is damaged on the disk: as long as a checkpoint and the log are good,
// nothing that was acknowledged is lost, wherever the power goes as well.
#include "meta/recovery/rebuild_store.h"

#include <algorithm>
#include <cstdlib>

#include "base/hash.h"
#include "kv/scan_faults.h"
#include "meta/recovery/restore_older.h"
#include "meta/replica/log_anchor.h"
#include "meta/replica/replica.h"
#include "meta/testing/scene.h"
#include "raft/vote.h"

namespace hamster::meta::mend_test {
namespace {

using namespace testing;
using runtime::Task;
using runtime::sim::Machine;
using runtime::sim::Simulator;

struct Scene {
    explicit Scene(std::uint64_t seed) : sim(seed), machine(sim.machine("m")) {
        world = &machine.boot();
        options.self = as_id<base::NodeId>(node_id(1));
        options.flush_after_bytes = 3000;  // flushes and drops happen all the time
        options.wal_file_bytes = 16 * base::kBlock;
        options.checkpoints.dir = "checkpoints";
        options.checkpoints.after_bytes = 20 * base::kBlock;
        options.checkpoints.reserve_bytes = 0;
        info.set_cluster_id(id16('C', 1));
        info.set_format(1);
    }
    ~Scene() {
        if (machine.is_up()) crash();
    }
    void crash() {
        machine.crash([this] { group.reset(); });
    }
    void reboot() {
        if (machine.is_up()) crash();
        world = &machine.boot();
    }
    bool run(Task<void> task) { return sim.run_on(machine, std::move(task)); }

    Simulator sim;
    Machine& machine;
    runtime::World* world = nullptr;
    base::Metrics metrics;
    GroupOptions options;
    proto::ClusterInfo info;
    std::unique_ptr<meta::Replica> group;
    std::optional<Error> error;  // of the last open, plan or rescue
    int stored = 0;              // k0, k1, ... were acknowledged
    std::optional<Rescue> rescue;
};

Task<void> open(Scene* scene) {
    auto opened =
        co_await open_group(scene->world, "meta", scene->options, &scene->info, &scene->metrics);
    scene->error.reset();
    if (opened) {
        scene->group = std::move(*opened);
    } else {
        scene->error = opened.error();
    }
}

Task<void> put_more(Scene* scene, int count) {
    if (scene->stored == 0) {
        auto made = co_await scene->group->propose(create_bucket("photos", kBucket));
        EXPECT_TRUE(made);
    }
    for (int i = 0; i < count; ++i) {
        const std::string key = "k" + std::to_string(scene->stored);
        auto answer = co_await scene->group->propose(put_object(kBucket, key, "", 0));
        EXPECT_TRUE(answer) << answer.error().context;
        if (!answer) co_return;
        ++scene->stored;
    }
}

Task<void> stop(Scene* scene) {
    co_await scene->group->stop();
    scene->group.reset();
}

Task<void> live(Scene* scene, int count) {
    co_await open(scene);
    EXPECT_FALSE(scene->error) << scene->error->context;
    if (scene->error) co_return;
    co_await put_more(scene, count);
    co_await stop(scene);
}

int count_keys(Scene& scene) {
    const View view = scene.group->here();
    int count = 0;
    while (*view.newest(as_id<BucketId>(kBucket), "k" + std::to_string(count))) ++count;
    return count;
}

void expect_everything(Scene& scene, const std::string& where = "") {
    ASSERT_TRUE(scene.run(open(&scene))) << where;
    ASSERT_FALSE(scene.error) << scene.error->context << " " << where;
    ASSERT_GE(count_keys(scene), scene.stored) << where;
}

std::vector<std::string> checkpoints(const Scene& scene) {
    std::vector<std::string> names = scene.machine.durable_names("checkpoints");
    std::erase_if(names, [](const std::string& name) { return !name.ends_with(".checkpoint"); });
    for (std::string& name : names) name = "checkpoints/" + name;
    return names;
}

void damage(Scene& scene, const std::string& path) {
    const auto content = scene.machine.durable_content(path);
    ASSERT_TRUE(content) << path;
    scene.machine.flip_bit(path, content->size() * 4);
}

// Whichever is in use.
void damage_store(Scene& scene) {
    int damaged = 0;
    for (const std::string& name : scene.machine.durable_names("meta")) {
        const std::string path = "meta/" + name + "/content";
        if (!name.starts_with("store") || !scene.machine.durable_content(path)) continue;
        damage(scene, path);
        ++damaged;
    }
    ASSERT_GT(damaged, 0);
}

std::vector<std::string> log_files(const Scene& scene) {
    std::vector<std::string> names = scene.machine.durable_names("meta/log");
    std::erase_if(names, [](const std::string& name) { return !name.ends_with(".wal"); });
    return names;
}

// In the header of the first group of each file: later ones follow, so it is no torn end.
void damage_log(Scene& scene, std::size_t files) {
    const std::vector<std::string> names = log_files(scene);
    for (std::size_t i = 0; i < std::min(files, names.size()); ++i) {
        scene.machine.flip_bit("meta/log/" + names[i], base::kBlock * 8 + 70);
    }
}

// Nothing of it can be read.
void ruin_log(Scene& scene) {
    for (const std::string& name : log_files(scene)) scene.machine.flip_bit("meta/log/" + name, 70);
}

void rescue_all(Scene& scene, const std::string& backup, const std::string& where = "");

// The power goes at every so many-th write. CRASH_STEP makes it fewer, where each costs a lot.
std::uint64_t crash_step() {
    const char* text = std::getenv("CRASH_STEP");  // NOLINT(concurrency-mt-unsafe)
    return text == nullptr ? 1 : std::strtoull(text, nullptr, 10);
}

// A node that has two checkpoints and is not running. A third one may be back after the crash: that
// an old one goes need not be durable.
void prepare(Scene& scene, int count = 200) {
    ASSERT_TRUE(scene.run(live(&scene, count)));
    scene.reboot();
    ASSERT_GE(checkpoints(scene).size(), 2U);
}

TEST(Mend, ADamagedStoreIsMadeAnew) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    ASSERT_NO_FATAL_FAILURE(damage_store(scene));
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
    const auto names = scene.machine.durable_names("meta");
    EXPECT_NE(std::ranges::find(names, kDamagedStore), names.end());
    // And again, with what has come since.
    ASSERT_TRUE(scene.run(put_more(&scene, 50)));
    scene.reboot();
    ASSERT_NO_FATAL_FAILURE(damage_store(scene));
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

void lose_store(Scene& scene) {
    scene.reboot();
    for (const std::string& name : scene.machine.durable_names("meta")) {
        const std::string path = "meta/" + name + "/content";
        if (scene.machine.durable_content(path)) scene.machine.remove_file(path);
    }
}

TEST(Mend, AVitalCheckpointStaysOnAFullDiskAndTheLogIsShort) {
    Scene scene(1);
    scene.options.checkpoints.are_vital = [] { return true; };
    scene.options.checkpoints.after_bytes = 1U << 30U;
    scene.options.checkpoints.reserve_bytes = 1U << 20U;
    scene.machine.set_faults(
        {.extra_latency = std::chrono::milliseconds(20), .capacity_bytes = 1200U << 10U});
    for (int i = 0; i < 3; ++i) {
        ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
        ASSERT_TRUE(scene.run(put_more(&scene, 130)));
        EXPECT_TRUE(scene.group->can_rebuild_store());
        lose_store(scene);
    }
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

TEST(Mend, ALostStoreIsMadeAnewWhereverThePowerGoes) {
    for (std::uint64_t at = 1;; at += crash_step()) {
        Scene scene(at);
        scene.options.checkpoints.are_vital = [] { return true; };
        ASSERT_TRUE(scene.run(live(&scene, 80)));
        lose_store(scene);
        scene.machine.crash_at_io(at, [&scene] { scene.crash(); });
        if (scene.run(open(&scene))) break;
        at % 2 == 0 ? lose_store(scene) : scene.reboot();
        ASSERT_NO_FATAL_FAILURE(expect_everything(scene, std::to_string(at)));
    }
}

TEST(Mend, ADamagedCheckpointPassesToTheOlderOne) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    ASSERT_NO_FATAL_FAILURE(damage_store(scene));
    ASSERT_NO_FATAL_FAILURE(damage(scene, checkpoints(scene).back()));
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

TEST(Mend, BeforeTheFirstCheckpointTheLogHasEverything) {
    Scene scene(1);
    scene.options.checkpoints.after_bytes = 1U << 30U;
    ASSERT_TRUE(scene.run(live(&scene, 120)));
    scene.reboot();
    ASSERT_TRUE(checkpoints(scene).empty());
    ASSERT_NO_FATAL_FAILURE(damage_store(scene));
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

TEST(Mend, DamageInALogThatTheStoreDoesNotNeedIsNoMatter) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    damage_log(scene, 1);
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

TEST(Mend, AtEveryBoundaryTheOneStoreOrTheOther) {
    std::uint64_t boundary = 0;
    for (bool finished = false; !finished; boundary += crash_step()) {
        Scene scene(7);
        ASSERT_NO_FATAL_FAILURE(prepare(scene));
        ASSERT_NO_FATAL_FAILURE(damage_store(scene));
        scene.machine.crash_at_io(boundary + 1, [&] { scene.crash(); });
        finished = scene.run(open(&scene));
        scene.machine.disarm_crash();
        scene.reboot();
        ASSERT_NO_FATAL_FAILURE(expect_everything(scene, "boundary " + std::to_string(boundary)));
    }
    EXPECT_GT(boundary, 10U);
}

// Whatever is being written when the power goes, what is there is enough without the store.
TEST(Mend, AtEveryBoundaryOfItsLifeANodeCanDoWithoutItsStore) {
    std::uint64_t boundary = 0;
    for (bool finished = false; !finished; boundary += 1 + boundary / 40) {
        const std::string where = "boundary " + std::to_string(boundary);
        Scene scene(boundary + 1);
        scene.machine.crash_at_io(boundary + 1, [&] { scene.crash(); });
        finished = scene.run(live(&scene, 100));
        scene.machine.disarm_crash();
        scene.reboot();
        ASSERT_NO_FATAL_FAILURE(expect_everything(scene, where));
        ASSERT_TRUE(scene.run(stop(&scene)));  // so that there is a store
        scene.reboot();
        ASSERT_NO_FATAL_FAILURE(damage_store(scene));
        ASSERT_NO_FATAL_FAILURE(expect_everything(scene, where));
    }
    EXPECT_GT(boundary, 100U);
}

Task<void> set_aside(Scene* scene, std::vector<std::string> names) {
    runtime::Disk& disk = scene->world->disk;
    auto made = co_await disk.make_dir("meta/log-aside");
    EXPECT_TRUE(made);
    for (const std::string& name : names) {
        auto moved = co_await disk.rename("meta/log/" + name, "meta/log-aside/" + name);
        EXPECT_TRUE(moved);
    }
    const std::vector<std::string> dirs{"meta", "meta/log", "meta/log-aside"};
    for (const std::string& dir : dirs) {
        auto synced = co_await disk.sync_dir(dir);
        EXPECT_TRUE(synced);
    }
}

TEST(Mend, FilesOfTheLogThatWereSetAsideComeBack) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    std::vector<std::string> names = log_files(scene);
    names.pop_back();
    ASSERT_FALSE(names.empty());
    ASSERT_TRUE(scene.run(set_aside(&scene, names)));
    scene.reboot();
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
    // The oldest ones may go at once: nothing needs them.
    EXPECT_GT(scene.machine.size_of("meta/log/" + names.back()), 0U);
}

Task<void> look_at_damage(Scene* scene, std::string* out) {
    *out = co_await known_damage(&scene->world->disk, "meta");
}

TEST(Mend, APartThatNothingCanReplaceDoesNotStopTheNode) {
    Scene scene(1);
    scene.options.store.opens_damaged = true;
    scene.options.checkpoints.dir = {};  // an earlier release, which has cut its log
    ASSERT_TRUE(scene.run(live(&scene, 300)));
    scene.reboot();
    scene.options.checkpoints.dir = "checkpoints";
    const std::string path = "meta/store/content";
    scene.machine.flip_bit(path, scene.machine.durable_content(path)->size() * 8 - 1);
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
    std::string known;
    ASSERT_TRUE(scene.run(look_at_damage(&scene, &known)));
    EXPECT_NE(known.find("damaged"), std::string::npos) << known;
}

// ---- rows that are missing, under good checksums ----------------------------------------------

Task<void> lose_a_version(Scene* scene) {
    auto store = co_await kv::open(scene->world, "meta/store", {});
    const auto batch = store.value()->batch();
    batch->erase(version_row(as_id<BucketId>(kBucket), "k7", {}));
    EXPECT_TRUE((*store)->write(*batch));
    auto flushed = co_await (*store)->flush();
    EXPECT_TRUE(flushed);
}

// As a release without the check writes it after a short scan.
Task<void> shorten(Scene* scene, std::string path) {
    const std::string whole = scene->machine.durable_content(path).value();
    auto reader = co_await CheckpointReader::open(&scene->world->disk, path);
    auto part = co_await reader.value()->next();
    part.value().mutable_rows()->RemoveLast();
    std::string out = whole.substr(0, 16);
    proto::CheckpointEnd end;
    end.set_rows(static_cast<std::uint64_t>(part->rows_size()));
    const auto add_frame = [&](std::uint64_t kind, const std::string& payload) {
        std::array<std::byte, 8> word{};
        base::store_le64(word.data(), kind << 32U | payload.size());
        const std::string frame = std::string(base::as_text(word)) + payload;
        base::store_le64(word.data(), base::xxh3_64(base::as_bytes(frame), out.size()));
        out.append(frame).append(base::as_text(word));
        end.set_checksum(base::xxh3_64(word, end.checksum()));
    };
    add_frame(1, whole.substr(24, base::load_le32(base::as_bytes(whole).data() + 16)));
    add_frame(2, part->SerializeAsString());
    add_frame(3, end.SerializeAsString());
    auto written = co_await runtime::write_file(&scene->world->disk, path, out);
    EXPECT_TRUE(written);
    auto verified = co_await verify_checkpoint(scene->world, &scene->world->disk, path);
    EXPECT_TRUE(!verified && verified.error().context.contains("is not whole"));
}

TEST(Mend, AShortStoreIsMadeAnewButNotFromAShortCheckpoint) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    ASSERT_TRUE(scene.run(lose_a_version(&scene)));
    ASSERT_TRUE(scene.run(shorten(&scene, checkpoints(scene).back())));
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
    EXPECT_FALSE(scene.group->here().rows().is_store_damaged());
}

TEST(Mend, AShortStoreThatNothingCanReplaceCountsAsDamaged) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    ASSERT_TRUE(scene.run(lose_a_version(&scene)));
    for (const auto& path : checkpoints(scene)) ASSERT_TRUE(scene.run(shorten(&scene, path)));
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_FALSE(scene.error) << scene.error->context;
    EXPECT_TRUE(scene.group->here().rows().is_store_damaged());
}

TEST(Mend, AShortCheckpointGoesBeforeAnOlderWholeOne) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    const std::vector<std::string> before = checkpoints(scene);
    ASSERT_TRUE(scene.run(shorten(&scene, before.back())));
    ASSERT_TRUE(scene.run(open(&scene)));
    for (int i = 0; i < 100 && checkpoints(scene).back() == before.back(); ++i) {
        ASSERT_TRUE(scene.run(put_more(&scene, 1)));
        scene.sim.run_for(std::chrono::seconds(1));
    }
    EXPECT_EQ(scene.machine.size_of(before.back()), 0U);
    EXPECT_GT(scene.machine.size_of(before[before.size() - 2]), 0U);
}

TEST(Mend, AShortScanReplacesNoCheckpoint) {
    kv::ScanFaults faults;
    Scene scene(1);
    scene.options.store.scan_faults = &faults;
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    ASSERT_TRUE(scene.run(open(&scene)));
    scene.sim.run_for(std::chrono::seconds(10));  // none is being written
    const std::string newest = checkpoints(scene).back();
    faults.at_row = [](std::string_view key) {
        return key.contains("k7") ? kv::ScanFaults::Fault::kSkips : kv::ScanFaults::Fault::kNone;
    };
    ASSERT_TRUE(scene.run(put_more(&scene, 100)));
    EXPECT_EQ(checkpoints(scene).back(), newest);
    EXPECT_TRUE(scene.machine.durable_content("meta/suspect"));
}

// ---- checkpoints that are newer than the store ------------------------------------------------

Task<void> live_without_flush(Scene* scene, int count) {
    scene->options.flush_after_bytes = 1ULL << 40U;
    co_await open(scene);
    EXPECT_FALSE(scene->error) << scene->error->context;
    if (scene->error) co_return;
    co_await put_more(scene, count);
    co_await scene->world->clock.sleep(std::chrono::seconds(10));  // none is being written
}

std::uint64_t index_of(const std::string& checkpoint) {
    return std::stoull(checkpoint.substr(checkpoint.rfind('/') + 1));
}

// The newest checkpoint is far ahead of the store. The node is not running.
void prepare_newer(Scene& scene) {
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    const std::uint64_t before = index_of(checkpoints(scene).back());
    ASSERT_TRUE(scene.run(live_without_flush(&scene, 200)));
    scene.reboot();
    ASSERT_GT(index_of(checkpoints(scene).back()), before + 100);
}

// `from`: the entries from there on are cut off, as if their files were gone; 0: none. *bytes: of
// those behind `index`.
Task<void> work_on_log(Scene* scene, std::uint64_t from, std::uint64_t index,
                       std::uint64_t* bytes) {
    wal::Options options;
    options.file_bytes = scene->options.wal_file_bytes;
    auto log = co_await raft::Log::open(scene->world, "meta", options, &scene->metrics);
    EXPECT_TRUE(log);
    if (!log) co_return;
    *bytes = (*log)->bytes_behind({index});
    if (from > 0) {
        std::vector<proto::Entry> none;
        auto cut = co_await (*log)->write(raft::LogIndex{from}, &none);
        EXPECT_TRUE(cut);
    }
    co_await (*log)->stop();
}

void lose_end(Scene& scene, std::uint64_t from) {
    std::uint64_t unused = 0;
    ASSERT_TRUE(scene.run(work_on_log(&scene, from, from, &unused)));
    scene.reboot();
}

TEST(Mend, ALogThatHasLostItsEndGivesWayToANewerCheckpoint) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare_newer(scene));
    const std::string newest = checkpoints(scene).back();
    ASSERT_NO_FATAL_FAILURE(lose_end(scene, index_of(newest) - 5));
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_TRUE(scene.error && scene.error->context.contains("hamster recover"));
    ASSERT_NO_FATAL_FAILURE(rescue_all(scene, ""));
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_FALSE(scene.error) << scene.error->context;
    EXPECT_GE(scene.group->driver().applied().value, index_of(newest));
    EXPECT_GT(scene.machine.size_of(newest), 0U);
    scene.stored = count_keys(scene);
    ASSERT_TRUE(scene.run(put_more(&scene, 20)));
    scene.reboot();
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

TEST(Mend, ADamagedCheckpointAheadOfTheLogIsKeptAndBlocksNothing) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare_newer(scene));
    const std::string newest = checkpoints(scene).back();
    ASSERT_NO_FATAL_FAILURE(damage(scene, newest));
    ASSERT_NO_FATAL_FAILURE(lose_end(scene, index_of(newest) - 5));
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_FALSE(scene.error) << scene.error->context;
    EXPECT_LT(scene.group->driver().applied().value, index_of(newest));
    EXPECT_GT(scene.machine.size_of(newest), 0U);
}

TEST(Mend, ACheckpointHasWhatTheLogBehindASoundStoreLacks) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare_newer(scene));
    std::uint64_t bytes = 0;
    const std::uint64_t newest = index_of(checkpoints(scene).back());
    ASSERT_TRUE(scene.run(work_on_log(&scene, 0, newest, &bytes)));
    scene.reboot();
    // Two that are begun or ended there, and one that is ready for later.
    const std::size_t needed = bytes / scene.options.wal_file_bytes + 3;
    const std::size_t files = log_files(scene).size();
    ASSERT_GT(files, needed + 5);
    damage_log(scene, files - needed);
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

TEST(Mend, CheckpointsMakeRoomOnAFullDisk) {
    constexpr std::uint64_t kReserve = 4U << 20U;
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    const std::vector<std::string> before = checkpoints(scene);
    runtime::sim::DiskFaults faults;
    faults.capacity_bytes = scene.machine.allocated_bytes() + kReserve;
    scene.machine.set_faults(faults);
    scene.options.checkpoints.reserve_bytes = kReserve;
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
    for (const std::string& path : before) EXPECT_EQ(scene.machine.size_of(path), 0U) << path;
    // The log that was kept for them goes too.
    ASSERT_TRUE(scene.run(put_more(&scene, 60)));
    EXPECT_GT(scene.group->driver().core().log().base().index.value, index_of(before.back()));
}

Task<void> make_and_list(Scene* scene, StartingPoint origin, std::vector<std::string>* stores) {
    auto made = co_await make_store(scene->world, "meta", scene->options, std::move(origin));
    EXPECT_FALSE(made);
    auto names = co_await scene->world->disk.list("meta");
    EXPECT_TRUE(names);
    if (names) *stores = std::move(*names);
    std::erase_if(*stores, [](const std::string& name) { return !name.starts_with("store"); });
}

TEST(Mend, NothingIsLeftOfAStoreThatCouldNotBeMade) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    StartingPoint origin;
    origin.kind = StartingPoint::Kind::kCheckpoint;
    origin.path = checkpoints(scene).back();
    origin.at = {{index_of(origin.path)}, {1}, 1};
    origin.disk = &scene.world->disk;
    ASSERT_NO_FATAL_FAILURE(damage(scene, origin.path));
    std::vector<std::string> stores;
    ASSERT_TRUE(scene.run(make_and_list(&scene, origin, &stores)));
    EXPECT_EQ(stores, std::vector<std::string>{"store"});
}

// ---- some of it is lost ---------------------------------------------------------------------

Task<void> plan(Scene* scene, std::string backup) {
    auto planned = co_await plan_rescue(scene->world, "meta", scene->options, &scene->metrics,
                                        &scene->world->disk, std::move(backup));
    scene->error.reset();
    scene->rescue.reset();
    if (!planned) {
        scene->error = planned.error();
    } else {
        scene->rescue = std::move(*planned);
    }
}

Task<void> perform(Scene* scene) {
    auto done = co_await perform_rescue(scene->world, "meta", scene->options, &scene->metrics,
                                        std::move(*scene->rescue));
    scene->error.reset();
    if (!done) scene->error = done.error();
}

Task<void> look_at_rescue(Scene* scene, bool* is_noted) {
    auto noted = co_await rescued_to(&scene->world->disk, "meta");
    EXPECT_TRUE(noted);
    *is_noted = noted && noted->has_value();
}

void rescue_all(Scene& scene, const std::string& backup, const std::string& where) {
    ASSERT_TRUE(scene.run(plan(&scene, backup)));
    ASSERT_FALSE(scene.error) << scene.error->context << " " << where;
    if (!scene.rescue) return;  // an interrupted one was nearly done
    ASSERT_TRUE(scene.run(perform(&scene)));
    ASSERT_FALSE(scene.error) << scene.error->context << " " << where;
}

TEST(Rescue, GoesOnWithTheNewestCheckpoint) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    ASSERT_NO_FATAL_FAILURE(damage_store(scene));
    ruin_log(scene);
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_TRUE(scene.error);
    EXPECT_EQ(scene.error->code, Code::kCorrupt);
    EXPECT_NE(scene.error->context.find("hamster recover"), std::string::npos)
        << scene.error->context;
    ASSERT_TRUE(scene.run(plan(&scene, "")));
    ASSERT_TRUE(scene.rescue);
    EXPECT_FALSE(scene.rescue->is_complete);
    EXPECT_EQ(scene.rescue->origin.path, checkpoints(scene).back());
    ASSERT_TRUE(scene.run(perform(&scene)));
    ASSERT_FALSE(scene.error) << scene.error->context;
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_FALSE(scene.error) << scene.error->context;
    const int left = count_keys(scene);
    EXPECT_GT(left, 0);
    EXPECT_LE(left, scene.stored);
    bool is_noted = false;
    ASSERT_TRUE(scene.run(look_at_rescue(&scene, &is_noted)));
    EXPECT_TRUE(is_noted);
    scene.stored = left;
    ASSERT_TRUE(scene.run(put_more(&scene, 60)));
    scene.reboot();
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
}

TEST(Rescue, CanBeRepeatedFromEveryBoundary) {
    std::uint64_t boundary = 0;
    for (bool finished = false; !finished; boundary += crash_step()) {
        const std::string where = "boundary " + std::to_string(boundary);
        Scene scene(3);
        ASSERT_NO_FATAL_FAILURE(prepare(scene));
        ASSERT_NO_FATAL_FAILURE(damage_store(scene));
        ruin_log(scene);
        ASSERT_TRUE(scene.run(plan(&scene, "")));
        ASSERT_TRUE(scene.rescue) << where;
        scene.machine.crash_at_io(boundary + 1, [&] { scene.crash(); });
        finished = scene.run(perform(&scene));
        scene.machine.disarm_crash();
        scene.reboot();
        ASSERT_NO_FATAL_FAILURE(rescue_all(scene, "", where));
        ASSERT_TRUE(scene.run(open(&scene)));
        ASSERT_FALSE(scene.error) << scene.error->context << " " << where;
        EXPECT_GT(count_keys(scene), 0) << where;
        bool is_noted = false;
        ASSERT_TRUE(scene.run(look_at_rescue(&scene, &is_noted)));
        EXPECT_TRUE(is_noted) << where;
    }
    EXPECT_GT(boundary, 10U);
}

// The rescue is not run again: the next start finishes it, or finds everything as it was.
TEST(Rescue, AStartMayFollowAnyInterruption) {
    std::uint64_t boundary = 0;
    int finished_by_start = 0;
    for (bool finished = false; !finished; boundary += crash_step()) {
        const std::string where = "boundary " + std::to_string(boundary);
        Scene scene(3);
        ASSERT_NO_FATAL_FAILURE(prepare(scene));
        ASSERT_NO_FATAL_FAILURE(damage_store(scene));
        ruin_log(scene);
        ASSERT_TRUE(scene.run(plan(&scene, "")));
        ASSERT_TRUE(scene.rescue) << where;
        scene.machine.crash_at_io(boundary + 1, [&] { scene.crash(); });
        finished = scene.run(perform(&scene));
        scene.machine.disarm_crash();
        scene.reboot();
        ASSERT_TRUE(scene.run(open(&scene)));
        if (scene.error) {
            EXPECT_NE(scene.error->context.find("hamster recover"), std::string::npos)
                << scene.error->context << " " << where;
            ASSERT_NO_FATAL_FAILURE(rescue_all(scene, "", where));
            ASSERT_TRUE(scene.run(open(&scene)));
        } else if (!finished) {
            ++finished_by_start;
        }
        ASSERT_FALSE(scene.error) << scene.error->context << " " << where;
        EXPECT_GT(count_keys(scene), 0) << where;
    }
    EXPECT_GT(static_cast<std::uint64_t>(finished_by_start) * crash_step(), 5U);
}

// ---- sectors that cannot be read, and files that are cut --------------------------------------

constexpr const char* kFirstLog = "meta/log/0000000000000001.wal";

// One file of the log and no checkpoint. The store has `flushed` keys, the log 20 more.
void prepare_young(Scene& scene, int flushed) {
    scene.options.wal_file_bytes = 256 * base::kBlock;
    scene.options.checkpoints.after_bytes = 1U << 30U;
    if (flushed > 0) ASSERT_TRUE(scene.run(live(&scene, flushed)));
    ASSERT_TRUE(scene.run(live_without_flush(&scene, 20)));
    scene.reboot();
}

TEST(Mend, ASectorOfTheLogThatTheStoreHasCostsNothingWhereverThePowerGoes) {
    std::uint64_t boundary = 0;
    for (bool finished = false; !finished; boundary += crash_step()) {
        Scene scene(boundary + 1);
        ASSERT_NO_FATAL_FAILURE(prepare_young(scene, 20));
        ASSERT_TRUE(scene.machine.make_unreadable(kFirstLog, 10 * base::kBlock));
        scene.machine.crash_at_io(boundary + 1, [&] { scene.crash(); });
        finished = scene.run(open(&scene));
        scene.machine.disarm_crash();
        scene.reboot();
        ASSERT_NO_FATAL_FAILURE(expect_everything(scene, std::to_string(boundary)));
        EXPECT_FALSE(scene.machine.durable_content("meta/rescued"));
    }
}

TEST(Rescue, KeepsAllThatStandsBeforeTheDamageOfTheLog) {
    for (const int flushed : {0, 20}) {
        for (const bool is_cut : {false, true}) {
            Scene scene(1);
            ASSERT_NO_FATAL_FAILURE(prepare_young(scene, flushed));
            const std::size_t end = scene.machine.durable_content(kFirstLog)->rfind("HAWG");
            const std::size_t at = (end / base::kBlock - 2) * base::kBlock;  // a key has a block
            if (is_cut) scene.machine.cut_file(kFirstLog, at);
            if (!is_cut) scene.machine.make_unreadable(kFirstLog, at);
            ASSERT_TRUE(scene.run(open(&scene)));
            ASSERT_TRUE(scene.error && scene.error->context.contains("`hamster recover` says"));
            ASSERT_NO_FATAL_FAILURE(rescue_all(scene, ""));
            scene.stored -= 3;
            ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
            EXPECT_TRUE(scene.machine.durable_content("meta/rescued"));
            EXPECT_FALSE(scene.machine.durable_names("meta/damaged-log").empty());
        }
    }
}

TEST(Mend, ALoneVoterWritesItsVoteAnewAndUsesNoTermTwice) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    const base::Term term = raft::decode_vote(*scene.machine.durable_content("meta/vote"))->term;
    ASSERT_TRUE(scene.machine.make_unreadable("meta/vote", 0));
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
    EXPECT_GT(scene.group->driver().core().term().value, term.value + 1000);
}

TEST(Mend, ACutCheckpointIsReplacedAtTheStart) {
    Scene scene(1);
    ASSERT_NO_FATAL_FAILURE(prepare(scene));
    scene.options.checkpoints.after_bytes = 1U << 30U;
    const std::string newest = checkpoints(scene).back();
    scene.machine.cut_file(newest, scene.machine.size_of(newest) - 1);
    ASSERT_NO_FATAL_FAILURE(expect_everything(scene));
    scene.sim.run_for(std::chrono::seconds(10));
    EXPECT_GT(index_of(checkpoints(scene).back()), index_of(newest));
    EXPECT_EQ(scene.machine.size_of(newest), 0U);
}

// ---- backups ----------------------------------------------------------------------------------

Task<void> back_up(Scene* scene) {
    auto written = co_await scene->group->back_up("copy");
    EXPECT_TRUE(written) << written.error().context;
    auto synced = co_await scene->world->disk.sync_dir("");
    EXPECT_TRUE(synced);
}

TEST(Rescue, ABackupIsRestoredWhereNothingElseIsLeft) {
    Scene scene(1);
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_TRUE(scene.run(put_more(&scene, 100)));
    ASSERT_TRUE(scene.run(back_up(&scene)));
    const int backed_up = scene.stored;
    ASSERT_TRUE(scene.run(put_more(&scene, 5)));
    ASSERT_TRUE(scene.run(stop(&scene)));
    scene.reboot();
    ASSERT_TRUE(scene.run(plan(&scene, "copy")));
    EXPECT_FALSE(scene.rescue) << "nothing is damaged";
    ASSERT_NO_FATAL_FAILURE(damage_store(scene));
    for (const std::string& path : checkpoints(scene)) {
        ASSERT_NO_FATAL_FAILURE(damage(scene, path));
    }
    ruin_log(scene);
    ASSERT_TRUE(scene.run(plan(&scene, "")));
    ASSERT_TRUE(scene.error);
    EXPECT_NE(scene.error->context.find("-from"), std::string::npos) << scene.error->context;
    ASSERT_NO_FATAL_FAILURE(rescue_all(scene, "copy"));
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_FALSE(scene.error) << scene.error->context;
    EXPECT_EQ(count_keys(scene), backed_up);
}

Task<void> note_voters(Scene* scene) {
    proto::Footing anchor;
    anchor.set_index(1'000'000);
    anchor.set_term(99);
    anchor.mutable_members()->add_voters(node_id(1));
    anchor.mutable_members()->add_voters(node_id(2));
    auto written = co_await write_log_anchor(&scene->world->disk, "meta", std::move(anchor));
    EXPECT_TRUE(written);
}

Task<void> vote_for(Scene* scene, base::NodeId node) {
    const raft::Vote vote{{99}, node, {}, {}};
    auto stored = co_await raft::store_vote(&scene->world->disk, "meta/vote", vote);
    EXPECT_TRUE(stored);
}

TEST(Rescue, AMemberOfAClusterIsNotMadeALoneVoter) {
    Scene scene(1);
    ASSERT_TRUE(scene.run(open(&scene)));
    ASSERT_TRUE(scene.run(put_more(&scene, 100)));
    ASSERT_TRUE(scene.run(back_up(&scene)));
    ASSERT_TRUE(scene.run(stop(&scene)));
    scene.reboot();
    ASSERT_NO_FATAL_FAILURE(damage_store(scene));
    ruin_log(scene);
    ASSERT_TRUE(scene.run(plan(&scene, "copy")));
    ASSERT_TRUE(scene.rescue) << scene.error->context;
    EXPECT_FALSE(scene.rescue->knows_voters);
    ASSERT_TRUE(scene.run(note_voters(&scene)));
    ASSERT_TRUE(scene.run(plan(&scene, "copy")));
    ASSERT_TRUE(scene.error);
    EXPECT_EQ(scene.error->code, Code::kPrecondition) << scene.error->context;
    scene.machine.remove_file("meta/footing");
    ASSERT_TRUE(scene.run(vote_for(&scene, as_id<base::NodeId>(node_id(2)))));
    ASSERT_TRUE(scene.run(plan(&scene, "copy")));
    ASSERT_TRUE(scene.error);
    EXPECT_EQ(scene.error->code, Code::kPrecondition) << scene.error->context;
}

}  // namespace
}  // namespace hamster::meta::mend_test
