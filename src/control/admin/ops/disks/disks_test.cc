#include <fmt/format.h>
#include <gtest/gtest.h>

#include "admin/alarms/disk_alarms.h"
#include "admin/alarms/recent_count.h"
#include "admin/ops/disks/disk_names.h"
#include "admin/ops/disks/free_paths.h"
#include "runtime/sim/volume.h"

namespace hamster::admin::disks_test {
namespace {

// With three disks that work.
proto::ClusterStatus::Member member_called(const std::string& name) {
    proto::ClusterStatus::Member member;
    member.set_is_reachable(true);
    member.set_role(proto::ClusterStatus::Member::VOTER);
    member.mutable_health()->set_version("0.16.0");
    proto::Node& node = *member.mutable_node();
    node.set_name(name);
    node.set_node_id(fmt::format("{:15}1", name));
    for (const std::uint32_t number : {1U, 2U, 3U}) {
        proto::Disk& row = *node.add_disks();
        row.set_disk_id(fmt::format("{:15}{}", name, number));
        row.set_number(number);
        row.set_path(fmt::format("/mnt/{}", number));
        node.set_last_disk_number(number);
        *member.mutable_health()->add_disks()->mutable_disk() = row;
        proto::DiskPlaces& places = *member.add_disks();
        places.set_disk_id(row.disk_id());
        places.set_slots(10);
    }
    return member;
}

struct DisksOfAMember : ::testing::Test {
    [[nodiscard]] DiskStatus second() const { return disk_statuses(member).at(1); }
    [[nodiscard]] MemberStatus status() const {
        return {.node = "n1", .disks = disk_statuses(member)};
    }

    proto::ClusterStatus::Member member = member_called("n1");
    proto::Disk* row = member.mutable_node()->mutable_disks(1);
    proto::DiskHealth* told = member.mutable_health()->mutable_disks(1);
    proto::DiskPlaces* places = member.mutable_disks(1);
};

TEST_F(DisksOfAMember, ADeadOneIsRebuiltOnlyWhenNothingNeedsIt) {
    told->set_state(proto::DiskHealth::FAILED);
    EXPECT_EQ(second().state, DiskState::kActive);
    row->set_state(proto::Disk::DEAD);
    EXPECT_EQ(second().state, DiskState::kDead);
    places->set_slots(0);
    places->set_slots_pending(1);
    EXPECT_EQ(second().state, DiskState::kRebuilding);
    places->set_slots_pending(0);
    places->set_needed("n2 is down");
    EXPECT_EQ(second().state, DiskState::kRebuilding);
    places->clear_needed();
    EXPECT_EQ(second().state, DiskState::kRebuilt);
}

TEST_F(DisksOfAMember, WithoutTheLeaderNoneIsCalledEmpty) {
    row->set_state(proto::Disk::DRAINING);
    places->set_slots(0);
    const std::vector<DiskStatus> of_leader = disk_statuses(member);
    member.clear_disks();
    EXPECT_EQ(second().state, DiskState::kDraining);
    EXPECT_EQ(with_layout_state(disk_statuses(member), of_leader)[1].state, DiskState::kDrained);
}

TEST_F(DisksOfAMember, TheAlarmNamesWhatWasSeenLastAndWhatHappensNext) {
    row->set_device("/dev/sdc");
    row->set_serial("ZX31");
    told->set_state(proto::DiskHealth::MISSING);
    member.mutable_node()->mutable_disks(2)->set_replaces(row->disk_id());
    Alarms alarms;
    raise_for_disks(status(), &alarms);
    EXPECT_EQ(alarms.all().at(0).text,
              "disk n1/d2 (/mnt/2, /dev/sdc, serial ZX31) is missing; n1/d3 is replacing it");
}

TEST_F(DisksOfAMember, ADiskWithoutAHealthReportIsUnknown) {
    EXPECT_EQ(unsettled_disk_text(status()), "");
    member.mutable_health()->clear_disks();
    EXPECT_EQ(unsettled_disk_text(status()), "disk n1/d1 is not in use yet");
    member = member_called("n1");
    member.set_is_reachable(false);
    EXPECT_EQ(second().health, DeviceHealth::kUnknown);
}

TEST_F(DisksOfAMember, OneWithoutARowIsNewOrRemoved) {
    member.mutable_node()->mutable_disks()->RemoveLast();
    EXPECT_EQ(disk_statuses(member).size(), 2U);
    member.mutable_node()->set_last_disk_number(2);
    EXPECT_EQ(disk_statuses(member).at(2).state, DiskState::kJoining);
}

TEST_F(DisksOfAMember, ASharedDeviceIsSaidOnce) {
    for (const int i : {0, 1})
        member.mutable_health()->mutable_disks(i)->mutable_disk()->set_shares_with(1);
    EXPECT_EQ(
        shared_device_notes(disk_statuses(member)),
        std::vector<std::string>{
            "n1/d1, n1/d2 are on one device: they fail together, and do not protect each other"});
    member.mutable_health()->mutable_disks(2)->mutable_disk()->set_shares_with(1);
    EXPECT_TRUE(
        shared_device_notes(disk_statuses(member)).at(0).ends_with("protect against nothing"));
}

TEST_F(DisksOfAMember, APoolOnUnknownDevicesIsSaidToBeUnchecked) {
    std::vector<DiskStatus> disks = disk_statuses(member);
    disks.at(0).device = "zfs:tank";
    EXPECT_TRUE(shared_device_notes(disks).at(0).starts_with("not checked"));
    disks.resize(1);
    EXPECT_TRUE(shared_device_notes(disks).empty());
}

TEST_F(DisksOfAMember, AProfilePromisesNothingUncheckedWithoutSayingSo) {
    proto::ClusterStatus cluster;
    cluster.mutable_layout()->mutable_layout()->set_k(2);
    cluster.mutable_layout()->mutable_layout()->set_m(1);
    proto::Node& node = *cluster.add_members()->mutable_node() = member.node();
    for (const char* device : {"zfs:tank", "unknown:nfs4:server:/x"}) {
        node.mutable_disks(1)->set_device(device);
        const LayoutStatus layout = layout_status(cluster);
        EXPECT_EQ(layout.unchecked_disks, std::vector<std::string>{"n1/d2"});
        EXPECT_TRUE(layout.current.survives.value_or("").ends_with("not checked"));
    }
    for (proto::Disk& disk : *node.mutable_disks()) disk.set_shares_with(1);
    EXPECT_TRUE(layout_status(cluster).unchecked_disks.empty());
    EXPECT_EQ(layout_status(cluster).current.survives, "no device");
}

TEST_F(DisksOfAMember, AProfilePromisesNothingOnOneDevice) {
    proto::ClusterStatus cluster;
    cluster.mutable_layout()->mutable_layout()->set_k(2);
    cluster.mutable_layout()->mutable_layout()->set_m(1);
    member.mutable_node()->set_host("a");
    *cluster.add_members() = member;
    EXPECT_EQ(layout_status(cluster).current.survives, "any 1 disk");
    for (proto::Disk& disk : *cluster.mutable_members(0)->mutable_node()->mutable_disks())
        disk.set_shares_with(1);
    EXPECT_EQ(layout_status(cluster).current.survives, "no device");
    cluster.mutable_durability()->mutable_disks()->set_planned(1);
    EXPECT_EQ(layout_status(cluster).current.survives, "any 1 device");
}

TEST(DiskNames, ResolveToExactlyOneDiskOrFail) {
    MemberRows members;
    for (const char* const name : {"n1", "n2"}) {
        const proto::Node node = member_called(name).node();
        members[base::NodeId::from_bytes(node.node_id()).value_or(base::NodeId{})] = node;
    }
    const auto named = [&members](const std::string& typed) {
        const auto found = disk_named(members, members.begin()->first, typed);
        return found ? found->name : found.error().context;
    };
    for (const char* const typed : {"d2", "n1/d2", "/mnt/2", "//mnt/./2/"})
        EXPECT_EQ(named(typed), "n1/d2");
    EXPECT_EQ(named("n2/d3"), "n2/d3");
    EXPECT_EQ(named(members.rbegin()->first.hex()), "n2/d1");
    for (const char* const typed : {"", "d4", "n1", "/mnt", "/mnt/1/../2"}) {
        EXPECT_TRUE(named(typed).contains("there are n1/d1, n1/d2, n1/d3.")) << typed;
    }
    members.begin()->second.mutable_disks(2)->set_path("/mnt/2");
    EXPECT_TRUE(named("/mnt/2").starts_with("both n1/d2 and n1/d3"));
    EXPECT_FALSE(plain_path(std::string("/mnt\0/1", 7)));
}

TEST(RecentFaults, OutlastTheReopeningOfTheirDisk) {
    constexpr auto kKind = proto::DiskRecord::RecentFaults::FAILED_WRITES;
    RecentFaults faults;
    EXPECT_EQ(faults.update(kKind, 10, 100), 10U);
    faults.restart_counters();
    EXPECT_EQ(faults.update(kKind, 20, 102), 30U);
    EXPECT_EQ(faults.update(kKind, 1, 103), 31U);
    EXPECT_EQ(faults.update(kKind, 1, 26ULL * 3600), 0U);
    EXPECT_EQ(faults.update(kKind, 2, 27ULL * 3600), 1U);
    faults.forget();
    EXPECT_EQ(faults.update(kKind, 2, 27ULL * 3600), 0U);
    EXPECT_EQ(faults.update(kKind, 3, 27ULL * 3600), 1U);
}

TEST(RecentFaults, EndADayAfterTheLastOneHoweverOftenTheNodeRestarts) {
    constexpr auto kKind = proto::DiskRecord::RecentFaults::CORRUPT_SLICES;
    constexpr std::uint64_t kRunS = 10ULL * 3600;
    RecentFaults faults;
    EXPECT_EQ(faults.update(kKind, 3, 0), 3U);
    for (const std::uint64_t at_end_of_run : {3U, 0U}) {
        RecentFaults::Stored stored;
        faults.store_in(&stored, kRunS);
        ASSERT_EQ(stored.size(), 1U);
        faults = {};
        faults.carry_over(stored.front(), 0);
        EXPECT_EQ(faults.update(kKind, 0, 0), 3U);
        EXPECT_EQ(faults.update(kKind, 0, kRunS), at_end_of_run);
    }
}

struct ToldDisks final : DiskControl {
    FileDamage damage;
    [[nodiscard]] const FileDamage& file_damage() const override { return damage; }
    [[nodiscard]] Faults recent_faults_of(base::DiskId /*disk*/) const override { return {}; }
    void keep_recent_faults(base::DiskId /*disk*/, const Faults& /*faults*/) override {}
    [[nodiscard]] Sums sums() const override { return {}; }
    [[nodiscard]] std::optional<shards::Stats> stats_of(base::DiskId /*disk*/) const override {
        return {};
    }
    [[nodiscard]] bool lacks_segments(base::DiskId /*disk*/) const override { return false; }
    [[nodiscard]] std::vector<proto::DiskHealth> health() const override { return told; }
    [[nodiscard]] std::optional<proto::MirrorHealth> mirrors() const override { return {}; }
    [[nodiscard]] std::vector<std::string> named_paths() const override { return {"/unmounted/"}; }
    runtime::Drives* drives() override { return all; }
    runtime::Task<Result<proto::Disk>> add(NewDisk /*disk*/) override { co_return proto::Disk(); }
    runtime::Task<Result<void>> accept(base::DiskId /*disk*/) override { co_return Result<void>{}; }

    std::vector<proto::DiskHealth> told;
    runtime::Drives* all = nullptr;
};

template <class T>
runtime::Task<void> keep(runtime::Task<T> task, T* result) {
    *result = co_await std::move(task);
}

TEST(FreePaths, AreEmptyDevicesThatNobodyUses) {
    runtime::sim::Simulator simulator(1);
    runtime::sim::Machine& machine = simulator.machine("a");
    machine.boot();
    const auto run = [&]<class T>(runtime::Task<T> task) {
        T result;
        simulator.run_on(machine, keep(std::move(task), &result));
        return result;
    };
    ToldDisks disks;
    disks.all = &machine.drives();
    proto::Disk& used = *disks.told.emplace_back().mutable_disk();
    used.set_path("/data");
    used.set_device(machine.volume("/data").device().name);
    machine.volume("/partition").device() = machine.volume("/data").device();
    machine.volume("/system").device().is_system = true;
    machine.volume("/hung").hang();
    machine.unmount("/unmounted");
    for (const char* const name : {"photos", "lost+found"}) {
        machine.volume(fmt::format("/with-{}", name));
        const auto drive = run(disks.all->open(fmt::format("/with-{}", name), false)).value();
        ASSERT_TRUE(run(drive->disk().make_dir(name)));
    }
    const std::vector<FreePath> found = run(find_free_paths(&disks));
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].path, "/with-lost+found");
    EXPECT_TRUE(run(check_is_set_aside(&disks, found[0].path)));
    for (const char* const path : {"/system", "/partition", "/with-photos/photos", "/data/x"}) {
        EXPECT_FALSE(run(check_is_set_aside(&disks, path))) << path;
    }
    EXPECT_FALSE(machine.volume("/unmounted").was_written());
}

}  // namespace
}  // namespace hamster::admin::disks_test
