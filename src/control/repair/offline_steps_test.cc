#include "repair/offline_steps.h"

#include <gtest/gtest.h>

#include <array>

#include "cluster/identity/epoch.h"
#include "runtime/sim/volume.h"

namespace hamster::repair::offline_steps_test {
namespace {

using base::Remedy;
using runtime::Task;

constexpr std::array kKeyFiles = {"cluster.secret", "hamster.format", "node.key", "node.crt",
                                  "ca.crt"};

Task<void> make_store(runtime::sim::Machine* machine, std::string path) {
    const auto drive = co_await machine->drives().open(std::move(path), false);
    runtime::World world = runtime::world_on(machine->world(), drive.value().get());
    crypto::PredictableKeySource keys(&world.random);
    node::Options options;
    options.fit_to_disk = false;
    options.shards.small_segment_bytes = options.meta.wal_file_bytes = 1U << 20U;
    const auto made = co_await node::init_data_dir(&world, &keys, options);
    EXPECT_TRUE(made);
}

Task<void> take_step(runtime::sim::Machine* machine, OfflineStep step, Result<OfflineReport>* out) {
    node::Options options;
    options.disks.paths = {"/data"};
    const node::Process process{&machine->world(), {}, &machine->drives(), nullptr};
    *out = co_await run_offline_step(process, options, std::move(step));
}

Task<void> read_epoch(runtime::sim::Machine* machine, Result<proto::Epoch>* out) {
    const auto drive = co_await machine->drives().open("/data", false);
    *out = co_await cluster::load_epoch(&drive.value()->disk());
}

struct OfflineSteps : ::testing::Test {
    OfflineSteps() {
        machine.boot();
        sim.run_on(machine, make_store(&machine, "/data"));
        for (const char* name : kKeyFiles) saved.write_file(name, own(name));
    }
    [[nodiscard]] std::string own(const std::string& name) const {
        return data.durable_content(name).value_or("");
    }
    // The node has no spare copy of the file either.
    void damage(const std::string& name) {
        data.write_file(name, "damaged");
        data.write_file("spare/" + name, "damaged");
    }
    Result<OfflineReport> run(OfflineStep step) {
        Result<OfflineReport> out;
        sim.run_on(machine, take_step(&machine, std::move(step), &out));
        return out;
    }
    Result<OfflineReport> restore_keys(std::string folder) {
        return run(
            {.remedy = Remedy::kRestoreFile, .is_preview = false, .path = std::move(folder)});
    }

    runtime::sim::Simulator sim{1};
    runtime::sim::Machine& machine = sim.machine("a");
    runtime::sim::Volume& data = machine.volume("/data");
    runtime::sim::Volume& saved = machine.volume("/saved");
};

TEST_F(OfflineSteps, ADamagedKeyFileIsRestoredAndKept) {
    for (const std::string name : kKeyFiles) {
        const std::string whole = own(name);
        damage(name);
        ASSERT_TRUE(run({.remedy = Remedy::kRestoreFile, .path = "/saved"})) << name;
        EXPECT_EQ(own(name), "damaged");
        ASSERT_TRUE(restore_keys("/saved")) << name;
        EXPECT_EQ(own(name), whole);
        EXPECT_EQ(own(name + ".damaged"), "damaged");
    }
}

TEST_F(OfflineSteps, TheKeysOfAnotherStoreAreRefused) {
    machine.volume("/other");
    sim.run_on(machine, make_store(&machine, "/other"));
    const std::string secret = own("cluster.secret");
    EXPECT_FALSE(restore_keys("/other"));
    EXPECT_EQ(own("cluster.secret"), secret);
    for (const char* name : {"hamster.format", "node.key"}) {
        damage(name);
        EXPECT_FALSE(restore_keys("/other")) << name;
        EXPECT_EQ(own(name), "damaged");
    }
}

TEST_F(OfflineSteps, AFolderThatCannotHelpIsRefused) {
    EXPECT_FALSE(restore_keys("/saved"));
    EXPECT_FALSE(restore_keys("/nowhere"));
    EXPECT_FALSE(restore_keys("saved"));
    damage("node.key");
    saved.write_file("node.key", "damaged too");
    EXPECT_FALSE(restore_keys("/saved"));
    EXPECT_EQ(own("node.key"), "damaged");
}

TEST_F(OfflineSteps, NoAttemptWithAWrongSecretLosesTheFirstOne) {
    const std::string first = own("cluster.secret");
    for (const char filler : {'a', 'b'}) {
        saved.write_file("cluster.secret", std::string(32, filler));
        ASSERT_TRUE(restore_keys("/saved"));
        EXPECT_EQ(own("cluster.secret"), std::string(32, filler));
        EXPECT_TRUE(own("cluster.secret.damaged").starts_with(first));
    }
}

TEST_F(OfflineSteps, OnlyADamagedEpochIsReplacedAndTheShardsAreKept) {
    const OfflineStep step{.remedy = Remedy::kRenameEpochFile, .is_preview = false};
    EXPECT_FALSE(run(step));
    data.write_file("cluster.epoch", "damaged");
    ASSERT_TRUE(run(step));
    EXPECT_EQ(own("cluster.epoch.damaged"), "damaged");
    Result<proto::Epoch> epoch;
    sim.run_on(machine, read_epoch(&machine, &epoch));
    EXPECT_TRUE(epoch.value().keeps_shards());
}

TEST_F(OfflineSteps, ASoundNodeIsNotRecovered) {
    for (const Remedy remedy : {Remedy::kRecover, Remedy::kRejoin, Remedy::kAcceptLostDisks,
                                Remedy::kReplaceMissingDisk, Remedy::kScrub}) {
        EXPECT_FALSE(run({.remedy = remedy, .is_preview = false}));
    }
}

TEST_F(OfflineSteps, ALookFindsAReadOnlyDisk) {
    EXPECT_TRUE(run({}).value().read_only_paths.empty());
    data.set_faults({.write_eio_ppm = 1'000'000, .sync_eio_ppm = 1'000'000});
    const OfflineReport report = run({}).value();
    EXPECT_EQ(report.read_only_paths, std::vector<std::string>{"/data"});
    EXPECT_TRUE(report.missing_paths.empty());
}

TEST_F(OfflineSteps, OnlyADiskOfTheNodeSaysThatItIsAlone) {
    EXPECT_EQ(run({}).value().members, 1U);
    machine.unmount("/data");
    EXPECT_EQ(run({}).value().members, 0U);
}

TEST_F(OfflineSteps, ALookWritesNothingToAnEmptyMountPoint) {
    const runtime::sim::Volume& mount_point = machine.unmount("/data");
    EXPECT_EQ(run({}).value().missing_paths, std::vector<std::string>{"/data"});
    EXPECT_FALSE(mount_point.was_written());
}

}  // namespace
}  // namespace hamster::repair::offline_steps_test
