// Drivers under dice, and what dice seldom reach step by step.
#include "raft/driver/driver.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "raft/testing/driver_scene.h"

namespace hamster::raft::driver_test {
namespace {

using namespace testing;

// How many tens of seeds; DRIVER_TENS makes it a campaign.
std::uint64_t campaign_tens() {
    const char* text = std::getenv("DRIVER_TENS");  // NOLINT(concurrency-mt-unsafe)
    return text == nullptr ? 20 : std::strtoull(text, nullptr, 10);
}

bool is_settled(Cluster& cluster) {
    Member* const leader = cluster.leader();
    return leader != nullptr && std::ranges::all_of(cluster.members, [&](Member& member) {
               return member.applied.size() == leader->applied.size() &&
                      leader->driver->core().log().last().index == member.driver->applied();
           });
}

struct Reached {
    std::size_t acknowledged = 0;
    std::size_t reads = 0;
    std::size_t snapshots = 0;
    std::size_t no_space = 0;
    std::size_t damages = 0;
};

// Faults, then none.
void run(std::uint64_t seed, Reached* reached, bool is_old_failure = false) {
    SCOPED_TRACE(seed);
    // In every other seed the log is cut whoever needs it.
    ClusterOptions options{.catch_up = {(seed / 3) % 2 * 12 * base::kBlock, 200}};
    if (!is_old_failure && (seed / 6) % 2 == 0) options.long_entry_bytes = 200;  // a third of them
    Cluster cluster(seed, 1 + 2 * (seed % 3), 0, options);
    cluster.flips_bits = !is_old_failure;
    cluster.loss_percent = cluster.sim.random().below(2) * cluster.sim.random().below(20);
    cluster.max_delay_us = 1 + static_cast<std::int64_t>(cluster.sim.random().below(60'000));
    for (int i = 0; i < 400 && cluster.broken.empty(); ++i) {
        act(cluster, true);
        cluster.sim.run_for(Micros(static_cast<std::int64_t>(cluster.sim.random().below(40'000))));
    }
    ASSERT_EQ(cluster.broken, "");
    cluster.loss_percent = 0;
    cluster.cut_off.clear();
    for (Member& member : cluster.members) {
        member.machine->set_faults({});
        if (!member.is_up()) cluster.boot(member);
    }
    const auto settled = [&cluster] { return is_settled(cluster); };
    cluster.sim.run_for(Micros(3'000'000));
    ASSERT_TRUE(cluster.sim.run_until(settled, Micros(5'000'000))) << describe(cluster);
    Member& leader = *cluster.leader();
    const std::size_t before = cluster.acknowledged.size();
    runtime::spawn(leader.machine->world().executor, *leader.gate, "propose",
                   propose(&leader, "the last one"));
    cluster.sim.run_for(Micros(1'000'000));
    EXPECT_EQ(cluster.acknowledged.size(), before + 1);
    ASSERT_TRUE(cluster.sim.run_until(settled, Micros(5'000'000))) << describe(cluster);
    ASSERT_EQ(cluster.broken, "");
    check_end(cluster);
    reached->acknowledged += cluster.acknowledged.size();
    reached->reads += cluster.reads;
    reached->no_space += cluster.no_space;
    reached->damages += cluster.damages;
    for (const Member& member : cluster.members) reached->snapshots += member.snapshots_installed;
}

class DriverTest : public ::testing::TestWithParam<std::uint64_t> {
  protected:
    // Of all seeds: some tens have none.
    static std::size_t snapshots_;
    static std::size_t no_space_;
    static std::size_t damages_;
    static std::size_t tens_;
    static void TearDownTestSuite() {
        EXPECT_GT(snapshots_, tens_);
        EXPECT_GT(no_space_, tens_);
        EXPECT_GT(damages_, tens_ / 2);
    }
};
std::size_t DriverTest::snapshots_ = 0;
std::size_t DriverTest::no_space_ = 0;
std::size_t DriverTest::damages_ = 0;
std::size_t DriverTest::tens_ = 0;

TEST_P(DriverTest, ProposersAreToldTheTruth) {
    Reached reached;
    for (std::uint64_t seed = GetParam() * 10 + 1; seed <= GetParam() * 10 + 10; ++seed) {
        run(seed, &reached);
    }
    EXPECT_GT(reached.acknowledged, 300U);
    EXPECT_GT(reached.reads, 100U);
    snapshots_ += reached.snapshots;
    no_space_ += reached.no_space;
    damages_ += reached.damages;
    ++tens_;
}

// 4571: a follower went down after it had said what it received, and was not sent it again.
// 3079: after an installation that was cut short, the start went on with the terms of the old log.
// 3436, 4345: a snapshot was installed while the disk had no room for the log's new beginning.
// 7645: an answer of an earlier term's round confirmed a read of a leader that was none any more.
TEST(Driver, SeedsThatOnceFailed) {
    Reached ignored;
    for (const std::uint64_t seed : {1103UL, 3079UL, 3436UL, 4345UL, 4571UL, 7645UL}) {
        run(seed, &ignored, true);  // as they were then
    }
}

Task<void> read_on(Member* member, std::optional<std::string>* why) {
    auto done = co_await member->driver->read_barrier();
    *why = done ? "" : done.error().context;
}

// Empty: the read was confirmed.
std::string why_not_read(Cluster& cluster, Member& member) {
    std::optional<std::string> why;
    runtime::spawn(member.machine->world().executor, *member.gate, "read", read_on(&member, &why));
    EXPECT_TRUE(cluster.sim.run_until([&] { return why.has_value(); }, Micros(5'000'000)));
    return why.value_or("no answer");
}

TEST(Driver, SaysWhyAReadIsNotConfirmed) {
    Cluster cluster(6, 3);
    const auto is_led = [&] { return cluster.leader() != nullptr && is_settled(cluster); };
    ASSERT_TRUE(cluster.sim.run_until(is_led, Micros(5'000'000)));
    Member* leader = cluster.leader();
    Member& follower = cluster.members[leader->number == 0 ? 1 : 0];
    EXPECT_EQ(why_not_read(cluster, follower), "");
    const std::string start = "no leader could confirm the read: ";
    const std::string unled = start + "no leader is known, and too few voters answer this node";
    cluster.cut_off.insert(follower.number);
    EXPECT_EQ(why_not_read(cluster, follower),
              start + "the leader, node " + node_id(leader->number).hex() + ", did not answer");
    cluster.sim.run_for(Micros(2'000'000));
    EXPECT_EQ(why_not_read(cluster, follower), unled);
    cluster.cut_off.clear();
    cluster.sim.run_for(Micros(3'000'000));
    leader = cluster.leader();
    ASSERT_NE(leader, nullptr);
    cluster.cut_off.insert(leader->number);
    EXPECT_EQ(why_not_read(cluster, *leader),
              start +
                  "this node stopped leading: another one leads, or most voters do not answer "
                  "it");
    cluster.sim.run_for(Micros(2'000'000));
    EXPECT_EQ(why_not_read(cluster, *leader), unled);
}

TEST(Driver, SaysThatOnlyTheLeaderIsOutOfReach) {
    Cluster cluster(6, 3);
    const auto is_led = [&] { return cluster.leader() != nullptr && is_settled(cluster); };
    ASSERT_TRUE(cluster.sim.run_until(is_led, Micros(5'000'000)));
    const Member* leader = cluster.leader();
    Member& follower = cluster.members[leader->number == 0 ? 1 : 0];
    cluster.apart = {leader->number, follower.number};
    cluster.sim.run_for(Micros(3'000'000));
    EXPECT_EQ(cluster.leader(), leader);
    EXPECT_EQ(why_not_read(cluster, follower),
              "no leader could confirm the read: this node reaches most voters, but not the "
              "leader: no answer from node " +
                  node_id(leader->number).hex());
}

// It cannot note the new term, and so it says nothing: that is no fault of the new leader.
TEST(Driver, BlamesItsOwnDiskWhenThatHangs) {
    Cluster cluster(6, 3);
    const auto is_led = [&] { return cluster.leader() != nullptr && is_settled(cluster); };
    ASSERT_TRUE(cluster.sim.run_until(is_led, Micros(5'000'000)));
    Member* hung = cluster.leader();
    hung->machine->set_faults({.extra_latency = Micros(60'000'000)});
    runtime::spawn(hung->machine->world().executor, *hung->gate, "propose", propose(hung, "one"));
    cluster.sim.run_for(Micros(3'000'000));
    EXPECT_EQ(why_not_read(cluster, *hung),
              "no leader could confirm the read: the disk of this node hangs");
}

Task<void> change(Member* member, Members next, std::optional<Result<void>>* outcome) {
    *outcome = co_await member->driver->change_members(std::move(next));
}

// Proposes through whoever leads until `done`.
template <class Done>
bool work_until(Cluster& cluster, Done done) {
    for (int i = 0; i < 400 && !done(); ++i) {
        if (Member* leader = cluster.leader()) {
            runtime::World& world = leader->machine->world();
            std::string text = "command " + std::to_string(++cluster.proposed);
            runtime::spawn(world.executor, *leader->gate, "propose",
                           propose(leader, std::move(text)));
        }
        cluster.sim.run_for(Micros(50'000));
    }
    return done();
}

void fill(Member& member) {
    member.machine->set_faults({.capacity_bytes = member.machine->allocated_bytes()});
}

TEST(Driver, ALoneVoterRefusesWhatItsDiskDoesNotTake) {
    Cluster cluster(1, 1);
    Member& member = cluster.members[0];
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() == 3; }));
    EXPECT_TRUE(member.driver->is_alone());
    fill(member);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.no_space >= 5; }));
    EXPECT_EQ(member.driver->core().role(), Role::kLeader);
    EXPECT_EQ(cluster.refused.size(), cluster.no_space);
    const std::size_t before = cluster.acknowledged.size();
    member.machine->set_faults({});
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > before + 3; }));
    check_end(cluster);
    cluster.crash(member);
    cluster.boot(member);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > before + 5; }));
    check_end(cluster);
    EXPECT_EQ(cluster.broken, "");
}

TEST(Driver, ALeaderWithAFullDiskMakesRoomForAnother) {
    Cluster cluster(2, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    Member* const first = cluster.leader();
    EXPECT_FALSE(first->driver->is_alone());
    fill(*first);
    ASSERT_TRUE(work_until(
        cluster, [&] { return cluster.leader() != nullptr && cluster.leader() != first; }));
    const std::size_t before = cluster.acknowledged.size();
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > before + 10; }));
    EXPECT_NE(cluster.leader(), first);
    // It neither leads nor disturbs, however long it takes.
    const Term term = cluster.leader()->driver->core().term();
    cluster.sim.run_for(Micros(10'000'000));
    ASSERT_NE(cluster.leader(), nullptr);
    EXPECT_EQ(cluster.leader()->driver->core().term(), term);
    EXPECT_EQ(why_not_read(cluster, *first),
              "no leader could confirm the read: the disk of this node is full");
    first->machine->set_faults({});
    cluster.sim.run_for(Micros(5'000'000));
    EXPECT_TRUE(is_settled(cluster)) << describe(cluster);
    (void)!cluster.leader()->driver->transfer(node_id(first->number));
    cluster.sim.run_for(Micros(1'000'000));
    EXPECT_EQ(cluster.leader(), first);
    check_end(cluster);
}

// The longest time without an acknowledgement, while whoever leads is asked for more.
Micros longest_pause(Cluster& cluster, Micros duration) {
    Micros longest{0};
    runtime::Time last = cluster.sim.now();
    const runtime::Time end = last + duration;
    while (cluster.sim.now() < end) {
        const std::size_t before = cluster.acknowledged.size();
        if (Member* const leader = cluster.leader()) {
            std::string text = "command " + std::to_string(++cluster.proposed);
            runtime::spawn(leader->machine->world().executor, *leader->gate, "propose",
                           propose(leader, std::move(text)));
        }
        cluster.sim.run_for(Micros(20'000));
        longest = std::max(longest, cluster.sim.now() - last);
        if (cluster.acknowledged.size() > before) last = cluster.sim.now();
    }
    return longest;
}

void slow_down(Member& member, Micros latency) {
    member.machine->set_faults({.extra_latency = latency});
}

// Several at a time for `duration`; all flush now and then, so that logs are cut.
void write_hard(Cluster& cluster, Micros duration) {
    const runtime::Time end = cluster.sim.now() + duration;
    for (int i = 1; cluster.sim.now() < end; ++i) {
        const std::size_t answered = cluster.acknowledged.size() + cluster.refused.size();
        Member* const leader = cluster.leader();
        for (int n = 0; n < 8 && leader != nullptr && cluster.proposed < answered + 64; ++n) {
            std::string text = "command " + std::to_string(++cluster.proposed);
            text.resize(250, '.');
            runtime::spawn(leader->machine->world().executor, *leader->gate, "propose",
                           propose(leader, std::move(text)));
        }
        cluster.sim.run_for(Micros(20'000));
        for (Member& member : cluster.members) {
            if (i % 10 != 0 || !member.is_up() || member.tails.empty()) continue;
            runtime::spawn(member.machine->world().executor, *member.gate, "flush", flush(&member));
        }
    }
}

// While a snapshot is on its way, writers add more than the log keeps.
TEST(Driver, WhoComesBackCatchesUpWithFasterWriters) {
    constexpr std::uint64_t kKiB = 1024;
    for (const std::uint64_t kept : {0 * kKiB, 256 * kKiB, 1024 * kKiB}) {
        SCOPED_TRACE(kept);
        Cluster cluster(9, 3, 0, {.catch_up = {kept, kKiB}, .snapshot_takes = Micros(4'000'000)});
        ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
        Member& behind = cluster.members[(cluster.leader()->number + 1) % 3];
        cluster.crash(behind);
        write_hard(cluster, Micros(3'000'000));
        cluster.boot(behind);
        bool is_close = false;
        std::uint64_t most_bytes = 0;
        for (int i = 0; i < 120 && !is_close; ++i) {
            write_hard(cluster, Micros(500'000));
            const std::size_t applied = cluster.leader()->applied.size();
            is_close = behind.applied.size() + 100 > applied;
            most_bytes = std::max(most_bytes, cluster.leader()->machine->allocated_bytes());
        }
        EXPECT_EQ(is_close, kept > 0) << describe(cluster);  // or the test shows nothing
        EXPECT_LT(most_bytes, kept + 16 * kSmallFiles.file_bytes);
        EXPECT_EQ(cluster.broken, "");
        const std::size_t before = cluster.acknowledged.size();
        if (is_close) write_hard(cluster, Micros(1'000'000));
        EXPECT_GT(cluster.acknowledged.size(), is_close ? before + 200 : 0);  // at full speed again
    }
}

// Simulated time stands still while the loop works.
TEST(Driver, ABacklogIsNotSentInOneGo) {
    Cluster cluster(9, 3, 0, {.cache_bytes = 1 << 20, .catch_up = {1 << 20, 1024}});
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    Member& behind = cluster.members[(cluster.leader()->number + 1) % 3];
    cluster.crash(behind);
    write_hard(cluster, Micros(1'000'000));
    std::map<runtime::Time, std::size_t> appends;
    cluster.holds_back = [&](const proto::RaftMessage& message) {
        const bool is_for_it = message.to() == node_id(behind.number).view();
        if (is_for_it && message.append().entries_size() > 0) ++appends[cluster.sim.now()];
        return false;
    };
    cluster.max_delay_us = 1;  // in order
    cluster.boot(behind);
    cluster.sim.run_for(Micros(5'000'000));
    cluster.holds_back = nullptr;
    ASSERT_TRUE(is_settled(cluster)) << describe(cluster);
    EXPECT_GT(appends.size(), Options().window);
    for (const auto& [at, count] : appends) EXPECT_LE(count, 2U);  // the last one need not wait
    check_end(cluster);
}

TEST(Driver, SaysThatAReadWaitedForEntries) {
    Cluster cluster(9, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    Member& behind = cluster.members[(cluster.leader()->number + 1) % 3];
    cluster.holds_back = [&](const proto::RaftMessage& message) {
        return message.to() == node_id(behind.number).view() && message.append().entries_size() > 0;
    };
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 9; }));
    cluster.sim.run_for(Micros(500'000));
    const std::string why = why_not_read(cluster, behind);
    EXPECT_EQ(why, "no leader could confirm the read: this node is behind, it has applied entry " +
                       std::to_string(behind.applied.size()) + " of " +
                       std::to_string(cluster.leader()->applied.size()));
    cluster.holds_back = nullptr;
}

// What happens on the leader between the commit of an entry and its apply.
struct BeforeApply {
    std::size_t told = 0;  // followers that it sends the commit to
    Micros took{0};
};

BeforeApply commit_one(Cluster& cluster, std::size_t bytes) {
    Member& leader = *cluster.leader();
    const Core& core = leader.driver->core();
    const std::uint64_t index = core.log().last().index.value + 1;
    std::map<std::string, runtime::Time> told_at;
    cluster.holds_back = [&](const proto::RaftMessage& message) {
        if (message.append().commit() >= index) told_at.emplace(message.to(), cluster.sim.now());
        return false;
    };
    runtime::spawn(leader.machine->world().executor, *leader.gate, "propose",
                   propose(&leader, std::to_string(index) + std::string(bytes, '.')));
    const Micros limit(1'000'000);
    EXPECT_TRUE(cluster.sim.run_until([&] { return core.can_apply().value == index; }, limit));
    const runtime::Time committed = cluster.sim.now();
    EXPECT_TRUE(cluster.sim.run_until([&] { return leader.applied.size() == index; }, limit));
    cluster.holds_back = nullptr;
    BeforeApply before{.took = cluster.sim.now() - committed};
    for (const auto& [to, at] : told_at) before.told += at < cluster.sim.now() ? 1U : 0U;
    return before;
}

TEST(Driver, FollowersApplyALongEntryAlongWithTheLeader) {
    Cluster cluster(9, 3, 0, {.long_entry_bytes = 500});
    cluster.max_delay_us = 500;
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    cluster.sim.run_for(Micros(1'000'000));
    for (int i = 0; i < 20; ++i) {
        EXPECT_EQ(commit_one(cluster, 500).told, 2U) << "a long entry, round " << i;
        EXPECT_EQ(commit_one(cluster, 400).took, Micros(0)) << "a short one, round " << i;
    }
    cluster.crash(cluster.members[(cluster.leader()->number + 1) % 3]);
    const BeforeApply just_gone = commit_one(cluster, 500);
    EXPECT_EQ(just_gone.told, 1U);
    EXPECT_LT(just_gone.took, Micros(7'000));
    cluster.sim.run_for(Micros(2'000'000));
    EXPECT_LT(commit_one(cluster, 500).took, Micros(2'000)) << "nobody waits for who is silent";
    EXPECT_EQ(cluster.broken, "");
}

// A follower that was busy answers many old heartbeats at once.
TEST(Driver, OldAnswersDoNotMakeTheLeaderSendAgainAndAgain) {
    Cluster cluster(9, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    cluster.sim.run_for(Micros(1'000'000));
    Member& leader = *cluster.leader();
    const std::string busy(node_id((leader.number + 1) % 3).view());
    proto::RaftMessage answer;
    std::size_t appends = 0;
    cluster.holds_back = [&](const proto::RaftMessage& message) {
        if (message.from() == busy && message.has_append_reply()) answer = message;
        const bool is_append = message.to() == busy && message.append().entries_size() > 0;
        appends += is_append ? 1 : 0;
        return is_append;
    };
    runtime::spawn(leader.machine->world().executor, *leader.gate, "propose",
                   propose(&leader, "command"));
    cluster.sim.run_for(Micros(300'000));
    ASSERT_TRUE(answer.append_reply().accepted());
    appends = 0;
    for (int i = 0; i < 300; ++i) leader.driver->receive(answer);
    EXPECT_LE(appends, 2U);
    cluster.holds_back = nullptr;
    cluster.sim.run_for(Micros(1'000'000));
    EXPECT_TRUE(is_settled(cluster)) << describe(cluster);
}

// Its heartbeats go on, for they need no disk.
TEST(Driver, ALeaderWhoseDiskHangsMakesWay) {
    constexpr Micros kThousandTimes{400'000};
    constexpr Micros kForGood{60'000'000};
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        SCOPED_TRACE(seed);
        Cluster cluster(seed, seed % 2 == 0 ? 3 : 5);
        ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
        Member* const first = cluster.leader();
        slow_down(*first, seed % 4 < 2 ? kThousandTimes : kForGood);
        EXPECT_LT(longest_pause(cluster, Micros(10'000'000)), Micros(3'000'000));
        Member* const next = cluster.leader();
        ASSERT_NE(next, nullptr);
        EXPECT_NE(next, first);
        // Nor does it disturb the next one.
        const Term term = next->driver->core().term();
        EXPECT_LT(longest_pause(cluster, Micros(20'000'000)), Micros(500'000));
        EXPECT_EQ(next->driver->core().term(), term);
        slow_down(*first, Micros(0));
        cluster.sim.run_for(Micros(60'000'000));
        EXPECT_TRUE(is_settled(cluster)) << describe(cluster);
        EXPECT_EQ(cluster.broken, "");
        check_end(cluster);
    }
}

// Nobody would do better than who leads; and where nobody does, somebody must be electable.
TEST(Driver, WhereAllDisksAreSlowTheLeaderStays) {
    constexpr ClusterOptions kLarge{{.file_bytes = 1U << 20U}, 1U << 20U, 1U << 16U};
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        SCOPED_TRACE(seed);
        Cluster cluster(seed, seed % 2 == 0 ? 3 : 5, 0, kLarge);
        ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
        Member* const first = cluster.leader();
        const Term term = first->driver->core().term();
        for (Member& member : cluster.members) slow_down(member, Micros(700'000));
        EXPECT_LT(longest_pause(cluster, Micros(60'000'000)), Micros(3'000'000));
        EXPECT_EQ(cluster.leader(), first);
        EXPECT_EQ(first->driver->core().term(), term);
        cluster.crash(*first);
        // A vote takes more than 4 s here, and several may stand at once.
        EXPECT_LT(longest_pause(cluster, Micros(240'000'000)), Micros(180'000'000));
        EXPECT_EQ(cluster.broken, "");
    }
}

// Its vote takes longer than a candidate waits, and nobody can be elected without it.
TEST(Driver, AVoteFromASlowDiskElectsALeader) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        SCOPED_TRACE(seed);
        Cluster cluster(seed, 3);
        ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
        ASSERT_TRUE(cluster.sim.run_until([&] { return is_settled(cluster); }, Micros(5'000'000)));
        Member* const first = cluster.leader();
        slow_down(cluster.members[(first->number + 1) % 3], Micros(700'000));
        cluster.crash(*first);
        const auto is_led = [&] {
            Member* const leader = cluster.leader();
            return leader != nullptr && leader->driver->core().has_committed_here();
        };
        EXPECT_TRUE(cluster.sim.run_until(is_led, Micros(60'000'000))) << describe(cluster);
        EXPECT_EQ(cluster.broken, "");
    }
}

// One of two voters, too: without its disk nothing can be committed anyway.
TEST(Driver, WhoCannotBeReplacedStaysThoughItsDiskHangs) {
    for (const std::size_t voters : {1U, 2U}) {
        Cluster cluster(8, voters);
        ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
        Member* const first = cluster.leader();
        const Term term = first->driver->core().term();
        slow_down(*first, Micros(5'000'000));
        (void)longest_pause(cluster, Micros(20'000'000));
        slow_down(*first, Micros(0));
        (void)longest_pause(cluster, Micros(20'000'000));
        EXPECT_EQ(cluster.leader(), first);
        EXPECT_EQ(first->driver->core().term(), term);
        EXPECT_TRUE(cluster.refused.empty());
        cluster.sim.run_for(Micros(1'000'000));
        check_end(cluster);
    }
}

// Wherever the power goes: nothing that the log has is lost with the state.
TEST(Driver, AnotherStateTakesThePlaceOfAWrongOne) {
    std::size_t mended = 0;
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        SCOPED_TRACE(seed);
        Cluster cluster(1000 + seed, seed % 2 == 0 ? 3 : 5);
        cluster.flips_bits = false;
        for (int i = 0; i < 300 && cluster.broken.empty(); ++i) {
            act(cluster, true);
            if (cluster.chance(3)) {
                doubt(cluster, cluster.members[cluster.sim.random().below(cluster.members.size())]);
            }
            if (cluster.chance(10)) mend(cluster);
            const auto pause = static_cast<std::int64_t>(cluster.sim.random().below(40'000));
            cluster.sim.run_for(Micros(pause));
        }
        ASSERT_EQ(cluster.broken, "");
        cluster.cut_off.clear();
        for (Member& member : cluster.members) {
            member.machine->set_faults({});
            if (!member.is_up()) cluster.boot(member);
        }
        for (int i = 0; i < 100; ++i) {
            mend(cluster);
            cluster.sim.run_for(Micros(200'000));
        }
        EXPECT_EQ(std::ranges::count_if(cluster.members, &Member::is_in_doubt), 0);
        EXPECT_TRUE(is_settled(cluster)) << describe(cluster);
        check_end(cluster);
        for (const Member& member : cluster.members) mended += member.snapshots_installed;
    }
    EXPECT_GT(mended, 60U);
}

// Nobody else has what it acknowledged, and it may not lead for long.
TEST(Driver, TheLongestLogIsPassedOnThoughItsStateIsWrong) {
    Cluster cluster(4, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    Member* const first = cluster.leader();
    Member& wrong = cluster.members[(first->number + 1) % 3];
    Member& behind = cluster.members[(first->number + 2) % 3];
    cluster.cut_off.insert(behind.number);
    const std::size_t before = cluster.acknowledged.size();
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > before + 5; }));
    doubt(cluster, wrong);
    cluster.crash(*first);
    cluster.cut_off.clear();
    cluster.sim.run_for(Micros(20'000'000));
    ASSERT_EQ(cluster.leader(), &behind) << describe(cluster);
    const std::size_t then = cluster.acknowledged.size();
    EXPECT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > then + 5; }));
    mend(cluster);
    cluster.boot(*first);
    cluster.sim.run_for(Micros(5'000'000));
    EXPECT_FALSE(wrong.is_in_doubt);
    EXPECT_TRUE(is_settled(cluster)) << describe(cluster);
    check_end(cluster);
}

// Who has the entries says so before any row comes: there is nothing to put in place of its state.
TEST(Driver, AStateGivenUpOnNewsOfASnapshotWaitsForTheRows) {
    Cluster cluster(4, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    cluster.sim.run_for(Micros(1'000'000));
    Member& leader = *cluster.leader();
    Member& victim = cluster.members[(leader.number + 1) % 3];
    const std::size_t had = victim.applied.size();
    cluster.holds_back = [&](const proto::RaftMessage& message) {
        return message.to() == node_id(victim.number).view() && message.append().commit() > had;
    };
    runtime::spawn(leader.machine->world().executor, *leader.gate, "propose",
                   propose(&leader, "one more"));
    cluster.sim.run_for(Micros(200'000));
    ASSERT_EQ(leader.applied.size(), had + 1);
    ASSERT_EQ(victim.applied.size(), had);
    victim.is_damaged = true;
    ASSERT_TRUE(cluster.sim.run_on(*victim.machine, receive_state(&victim.machine->world(), &victim,
                                                                  {}, leader.tails.back())));
    ASSERT_EQ(victim.snapshots_installed, 0U);
    EXPECT_TRUE(victim.driver->is_state_distrusted());
    cluster.holds_back = nullptr;
    mend(cluster);
    cluster.sim.run_for(Micros(5'000'000));
    EXPECT_TRUE(is_settled(cluster)) << describe(cluster);
    check_end(cluster);
}

// The others have longer logs, and would hand over to each other for ever.
TEST(Driver, TheOnlyRightStateComesToLead) {
    Cluster cluster(8, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    Member& right = cluster.members[2];
    cluster.cut_off.insert(right.number);
    const std::size_t before = cluster.acknowledged.size();
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > before + 5; }));
    for (const std::size_t number : {0U, 1U}) {
        cluster.members[number].is_in_doubt = true;
        cluster.members[number].driver->distrust_state();
    }
    cluster.cut_off.clear();
    cluster.sim.run_for(Micros(20'000'000));
    ASSERT_EQ(cluster.leader(), &right) << describe(cluster);
    for (int i = 0; i < 10; ++i) {
        mend(cluster);
        cluster.sim.run_for(Micros(500'000));
    }
    EXPECT_EQ(std::ranges::count_if(cluster.members, &Member::is_in_doubt), 0);
    ASSERT_TRUE(is_settled(cluster)) << describe(cluster);
    check_end(cluster);
    EXPECT_TRUE(right.driver->hand_over({node_id(0), node_id(1)}).is_zero());
    EXPECT_EQ(right.driver->hand_over({node_id(0)}), node_id(1));
    cluster.sim.run_for(Micros(1'000'000));
    EXPECT_EQ(cluster.leader(), &cluster.members[1]);
}

// A snapshot comes to a follower whose disk is full since `k` entries. Null: nothing was written.
Member* install_without_space(Cluster& cluster, std::size_t k) {
    const auto acknowledge = [&cluster](std::size_t more) {
        const std::size_t goal = cluster.acknowledged.size() + more;
        return work_until(cluster, [&] { return cluster.acknowledged.size() >= goal; });
    };
    if (!acknowledge(1)) return nullptr;
    Member* const follower = &cluster.members[(cluster.leader()->number + 1) % 3];
    fill(*follower);
    if (!acknowledge(k)) return nullptr;
    cluster.sim.run_for(Micros(200'000));
    cluster.cut_off.insert(follower->number);
    if (!acknowledge(40)) return nullptr;
    for (Member& member : cluster.members) {
        if (&member == follower) continue;
        runtime::spawn(member.machine->world().executor, *member.gate, "flush", flush(&member));
    }
    cluster.sim.run_for(Micros(1'000'000));
    cluster.cut_off.clear();
    cluster.sim.run_for(Micros(3'000'000));
    return follower;
}

// The state of the snapshot is in place, and its log is not.
bool lacks_its_log(const Member& member) {
    return member.driver->applied().value < member.flushed.size();
}

// In every state that its log's last file can be in.
TEST(Driver, ASnapshotWaitsForTheSpaceThatItsLogNeeds) {
    std::size_t waited = 0;
    for (std::size_t k = 0; k < 10; ++k) {
        Cluster cluster(7, 3);
        Member* const follower = install_without_space(cluster, k);
        ASSERT_NE(follower, nullptr);
        waited += lacks_its_log(*follower) ? 1U : 0U;
        EXPECT_FALSE(follower->driver->failure());
        follower->machine->set_faults({});
        cluster.sim.run_for(Micros(6'000'000));
        EXPECT_TRUE(is_settled(cluster)) << k << "\n" << describe(cluster);
        EXPECT_EQ(follower->snapshots_installed, 1U);
        check_end(cluster);
    }
    EXPECT_GT(waited, 0U);
}

TEST(Driver, ANodeThatStopsDoesNotWaitForSpace) {
    std::size_t waited = 0;
    for (std::size_t k = 0; k < 10; ++k) {
        Cluster cluster(7, 3);
        Member* const follower = install_without_space(cluster, k);
        ASSERT_NE(follower, nullptr);
        if (!lacks_its_log(*follower)) continue;
        ++waited;
        EXPECT_FALSE(follower->driver->failure());
        follower->driver->end_waiting();
        cluster.sim.run_for(Micros(2'000'000));
        EXPECT_TRUE(follower->driver->failure());  // the installation has ended
        cluster.crash(*follower);
        cluster.boot(*follower);  // with space
        cluster.sim.run_for(Micros(6'000'000));
        EXPECT_TRUE(is_settled(cluster)) << k << "\n" << describe(cluster);
        check_end(cluster);
    }
    EXPECT_GT(waited, 0U);
}

TEST(Driver, ANewcomerWaitsToBeToldAndThenVotes) {
    Cluster cluster(3, 1, 1);
    Member& founder = cluster.members[0];
    Member& newcomer = cluster.members[1];
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    cluster.sim.run_for(Micros(5'000'000));
    EXPECT_EQ(newcomer.driver->core().term().value, 0U);
    EXPECT_EQ(newcomer.changes, 0U);
    const std::size_t changes = founder.changes;
    Members next{{node_id(0)}, {node_id(1)}};
    for (int step = 0; step < 2; ++step) {
        std::optional<Result<void>> outcome;
        runtime::spawn(founder.machine->world().executor, *founder.gate, "change",
                       change(&founder, next, &outcome));
        cluster.sim.run_for(Micros(2'000'000));
        ASSERT_TRUE(outcome && *outcome);
        EXPECT_EQ(newcomer.driver->core().members(), next);
        EXPECT_EQ(newcomer.driver->core().leader(), node_id(0));
        const auto& progress = founder.driver->core().progress();
        EXPECT_LE(progress.at(node_id(1)).ticks_since_heard, 4U);
        EXPECT_EQ(founder.driver->is_alone(), step == 0);
        next = {{node_id(0), node_id(1)}, {}};
    }
    EXPECT_EQ(founder.changes, changes + 2);
    EXPECT_GE(newcomer.changes, 3U);
    ASSERT_TRUE(founder.driver->transfer(node_id(1)));
    cluster.sim.run_for(Micros(1'000'000));
    EXPECT_EQ(cluster.leader(), &newcomer);
    cluster.crash(founder);
    cluster.sim.run_for(Micros(300'000));
    ASSERT_EQ(cluster.leader(), &newcomer);
    EXPECT_GE(newcomer.driver->core().progress().at(node_id(0)).ticks_since_heard, 5U);
    EXPECT_EQ(newcomer.applied.size(), founder.applied.size());
}

TEST(Driver, OneWrongClockMovesNothing) {
    constexpr std::int64_t kTenYears = 10LL * 365 * 86'400'000;
    for (const std::int64_t wrong : {kTenYears, -kTenYears}) {
        Cluster cluster(4, 3);
        cluster.members[1].machine->set_clock_offset_ms(wrong);
        for (int round = 0; round < 6; ++round) {  // each of them leads at some time
            ASSERT_TRUE(work_until(cluster, [&] {
                return cluster.leader() != nullptr &&
                       cluster.leader()->driver->core().has_committed_here();
            }));
            cluster.sim.run_for(Micros(500'000));
            for (Member& member : cluster.members) {
                EXPECT_TRUE(member.driver->messenger().knows_cluster_time());
                // Of a machine whose own clock is right.
                const std::uint64_t now = cluster.members[0].machine->world().clock.unix_ms();
                EXPECT_NEAR(static_cast<double>(member.driver->messenger().cluster_time_ms()),
                            static_cast<double>(now), 30.0);
            }
            const auto next = static_cast<std::size_t>(round) % 3;
            (void)!cluster.leader()->driver->transfer(node_id(next));
            cluster.sim.run_for(Micros(1'000'000));
            EXPECT_EQ(cluster.leader(), &cluster.members[next]);
        }
    }
}

// The case that matters: only the damaged node and the leader that went down had acknowledged.
TEST(Driver, ADamagedLogIsFetchedAgainAndDoesNotVoteBefore) {
    Cluster cluster(5, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 40; }));
    Member* const leader = cluster.leader();
    Member* const behind = &cluster.members[(leader->number + 1) % 3];
    Member* const damaged = &cluster.members[(leader->number + 2) % 3];
    cluster.cut_off.insert(behind->number);
    const std::size_t before = cluster.acknowledged.size();
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > before + 5; }));
    cluster.crash(*leader);
    cluster.crash(*damaged);
    damage(cluster, *damaged);
    ASSERT_EQ(cluster.damages, 1U);
    cluster.boot(*damaged);
    cluster.cut_off.clear();
    cluster.sim.run_for(Micros(20'000'000));
    EXPECT_EQ(cluster.leader(), nullptr);  // nobody who may lead has it all
    EXPECT_FALSE(damaged->driver->core().has_caught_up());
    cluster.boot(*leader);
    cluster.sim.run_for(Micros(10'000'000));
    ASSERT_TRUE(is_settled(cluster)) << describe(cluster);
    EXPECT_TRUE(damaged->driver->core().has_caught_up());
    check_end(cluster);
    EXPECT_EQ(cluster.broken, "");
}

// The leader's answer is from before a write that this node does not have yet.
TEST(Driver, AnAnswerToAnEarlierLifeConfirmsNoRead) {
    Cluster cluster(6, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 5; }));
    Member& reader = cluster.members[(cluster.leader()->number + 1) % 3];
    const std::string id(node_id(reader.number).view());
    std::vector<proto::RaftMessage> answers;
    cluster.holds_back = [&](const proto::RaftMessage& message) {
        if (message.has_read_index_reply()) answers.push_back(message);
        return message.has_read_index_reply() ||
               (message.to() == id && message.append().entries_size() > 0);
    };
    const auto ask = [&] {
        runtime::spawn(reader.machine->world().executor, *reader.gate, "read", read(&reader));
        cluster.sim.run_for(Micros(200'000));
    };
    ask();
    ASSERT_EQ(answers.size(), 1U);
    cluster.crash(reader);
    const std::size_t before = cluster.acknowledged.size();
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > before + 5; }));
    cluster.boot(reader);
    cluster.sim.run_for(Micros(300'000));
    ASSERT_EQ(reader.driver->core().term().value, answers[0].term());
    ASSERT_GE(reader.driver->applied().value, answers[0].read_index_reply().index());
    ask();
    ASSERT_EQ(answers.size(), 2U);
    reader.driver->receive(answers[0]);
    cluster.sim.run_for(Micros(200'000));
    EXPECT_EQ(cluster.reads, 0U);
    EXPECT_EQ(cluster.broken, "");
    cluster.holds_back = nullptr;
    reader.driver->receive(answers[1]);
    cluster.sim.run_for(Micros(400'000));
    EXPECT_EQ(cluster.reads, 1U);
    EXPECT_EQ(cluster.broken, "");
}

TEST(Driver, ReadsShareAQuestionThatIsAskedAfterTheyCame) {
    Cluster cluster(6, 3);
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 5; }));
    Member& reader = cluster.members[(cluster.leader()->number + 1) % 3];
    std::vector<proto::RaftMessage> answers;
    cluster.holds_back = [&](const proto::RaftMessage& message) {
        if (message.has_read_index_reply()) answers.push_back(message);
        return message.has_read_index_reply();
    };
    const auto ask = [&](int readers) {
        for (int i = 0; i < readers; ++i) {
            runtime::spawn(reader.machine->world().executor, *reader.gate, "read", read(&reader));
        }
    };
    ask(1);
    cluster.sim.run_for(Micros(0));
    ask(5);
    cluster.sim.run_for(Micros(200'000));
    ASSERT_EQ(answers.size(), 2U) << "a question without an answer holds nobody up for long";
    reader.driver->receive(answers[0]);
    cluster.sim.run_for(Micros(200'000));
    EXPECT_EQ(cluster.reads, 1U);
    reader.driver->receive(answers[1]);
    cluster.sim.run_for(Micros(200'000));
    EXPECT_EQ(cluster.reads, 6U);
    EXPECT_EQ(cluster.broken, "");
}

// Neither of two voters commits without the other: who kept its log has everything.
TEST(Driver, OfTwoVotersEachGetsADamagedLogBackFromTheOther) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        Cluster cluster(seed, 2);
        for (const std::size_t number : {seed % 2, 1 - seed % 2}) {
            const std::size_t before = cluster.acknowledged.size();
            ASSERT_TRUE(work_until(cluster, [&] {
                return cluster.acknowledged.size() > before + 60;
            })) << describe(cluster);
            Member& member = cluster.members[number];
            cluster.crash(member);
            const std::size_t damages = cluster.damages;
            damage(cluster, member);
            ASSERT_EQ(cluster.damages, damages + 1);
            cluster.sim.run_for(Micros(5'000'000));
            cluster.boot(member);
            EXPECT_FALSE(member.driver->core().has_caught_up());
            cluster.sim.run_for(Micros(10'000'000));
            ASSERT_TRUE(is_settled(cluster)) << describe(cluster);
            EXPECT_TRUE(member.driver->core().has_caught_up());
        }
        check_end(cluster);
        EXPECT_EQ(cluster.broken, "") << "seed " << seed;
    }
}

constexpr std::size_t kBurst = 4 * kEntriesPerTurn;

void propose_burst(Member& leader) {
    for (std::size_t i = 0; i < kBurst; ++i) {
        runtime::spawn(leader.machine->world().executor, *leader.gate, "propose",
                       propose(&leader, std::to_string(++leader.cluster->proposed)));
    }
}

// Whether the leader let its loop go on while it had committed more than it had applied.
bool pauses_in_burst(Cluster& cluster) {
    Member& leader = *cluster.leader();
    const std::size_t wanted = cluster.acknowledged.size() + kBurst;
    bool has_paused = false;
    propose_burst(leader);
    const auto is_answered = [&] {
        has_paused |= leader.driver->applied() < leader.driver->core().can_apply();
        return cluster.acknowledged.size() == wanted;
    };
    EXPECT_TRUE(cluster.sim.run_until(is_answered, Micros(5'000'000)));
    EXPECT_EQ(cluster.broken, "");
    return has_paused;
}

TEST(Driver, AnswersTheFirstOfManyProposalsBeforeItAppliesTheLast) {
    for (const std::size_t voters : {1U, 3U}) {
        Cluster cluster(1, voters, 0, {.cache_bytes = 1 << 20, .message_bytes = 1 << 20});
        ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
        cluster.sim.run_for(Micros(1'000'000));
        EXPECT_TRUE(pauses_in_burst(cluster)) << voters;
    }
}

// Else a client could read something at the learner, and then miss it at the voter.
TEST(Driver, ALoneVoterWithALearnerAppliesAllThatItCommitsAtOnce) {
    Cluster cluster(1, 1, 1, {.cache_bytes = 1 << 20, .message_bytes = 1 << 20});
    Member& voter = cluster.members[0];
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    std::optional<Result<void>> changed;
    runtime::spawn(voter.machine->world().executor, *voter.gate, "change",
                   change(&voter, Members{{node_id(0)}, {node_id(1)}}, &changed));
    cluster.sim.run_for(Micros(2'000'000));
    ASSERT_TRUE(changed && *changed && voter.driver->is_alone());
    EXPECT_FALSE(pauses_in_burst(cluster));
}

TEST(Driver, ALoneVoterHasAppliedItsWholeLogWhenItReadsAlone) {
    Cluster cluster(1, 1);
    Member& member = cluster.members[0];
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() > kBurst; }));
    const std::size_t before = member.applied.size();
    cluster.crash(member);
    cluster.boot(member);
    const auto is_alone = [&] { return member.driver && member.driver->is_alone(); };
    ASSERT_TRUE(cluster.sim.run_until(is_alone, Micros(5'000'000)));
    EXPECT_GT(member.applied.size(), before);
}

// In most rounds a message overtakes another. It is refused, and only then are entries sent again.
TEST(Driver, ProposalsThatComeTogetherShareTheirMessages) {
    // One that keeps the order of a real loop. Others may run the pump amid the proposals.
    std::uint64_t seed = 1;
    while (runtime::Prng::split(seed, "scheduler").below(4) != 0) ++seed;
    Cluster cluster(seed, 3, 0, {.cache_bytes = 1 << 20, .message_bytes = 1 << 20});
    ASSERT_TRUE(work_until(cluster, [&] { return cluster.acknowledged.size() >= 3; }));
    for (int round = 20; round >= 0; --round) {
        cluster.sim.run_for(Micros(1'000'000));
        if (round == 0) cluster.max_delay_us = 1;  // in order
        std::size_t appends = 0;
        std::set<std::string> refusers;
        std::map<std::string, std::uint64_t> sent;
        cluster.holds_back = [&](const proto::RaftMessage& message) {
            if (message.append_reply().refused_index() > 0) refusers.insert(message.from());
            if (message.append().entries().empty()) return false;
            const std::uint64_t last = message.append().entries().rbegin()->index();
            if (last > sent[message.to()] || !refusers.contains(message.to())) ++appends;
            sent[message.to()] = std::max(sent[message.to()], last);
            return false;
        };
        (void)pauses_in_burst(cluster);
        cluster.holds_back = nullptr;
        EXPECT_LE(appends, 4U) << round;  // to each follower the first entry, and then the rest
        EXPECT_TRUE(round > 0 || refusers.empty());
    }
}

INSTANTIATE_TEST_SUITE_P(Seeds, DriverTest, ::testing::Range<std::uint64_t>(0, campaign_tens()));

}  // namespace
}  // namespace hamster::raft::driver_test
