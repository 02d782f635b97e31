#include "cluster/membership/misconfig_detector.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>

#include "cluster/identity/wrong_cluster.h"
#include "cluster/trust/root_keys.h"

namespace hamster::cluster {
namespace {

using runtime::Time;
using std::chrono::seconds;

NodeId node_id(char letter) { return *NodeId::from_bytes(std::string(16, letter)); }
std::string process(char letter) { return std::string(DuplicateNodes::kIdBytes, letter); }

// ---- doubles --------------------------------------------------------------------------------

TEST(DuplicateNodes, ARestartIsNoDuplicate) {
    DuplicateNodes duplicate_members;
    Time now;
    for (const char id : {'a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'}) {
        for (int i = 0; i < 3; ++i)
            duplicate_members.record_report(node_id('1'), process(id), now = now + seconds(1));
        EXPECT_TRUE(duplicate_members.found(now).empty()) << id;
    }
}

TEST(DuplicateNodes, LateMessagesOfADeadProcessAreNoDuplicate) {
    DuplicateNodes duplicate_members;
    const Time now;
    // Its question and its answer come late, each between messages of the new process.
    for (const char id : {'a', 'b', 'a', 'b', 'a', 'b', 'b', 'b'}) {
        duplicate_members.record_report(node_id('1'), process(id), now);
    }
    EXPECT_TRUE(duplicate_members.found(now).empty());
}

TEST(DuplicateNodes, TwoThatGoOnAreFoundUntilOneEnds) {
    DuplicateNodes duplicate_members;
    Time now;
    for (int i = 0; i < 4; ++i) {
        now = now + seconds(1);
        duplicate_members.record_report(node_id('1'), process('a'), now);
        duplicate_members.record_report(node_id('1'), process('b'), now);
        duplicate_members.record_report(node_id('2'), process('c'), now);
    }
    EXPECT_EQ(duplicate_members.found(now), std::vector{node_id('1')});
    for (int i = 0; i < 11; ++i)
        duplicate_members.record_report(node_id('1'), process('b'), now = now + seconds(1));
    EXPECT_TRUE(duplicate_members.found(now).empty());
    // One late word later does not bring it back.
    duplicate_members.record_report(node_id('1'), process('a'), now);
    EXPECT_TRUE(duplicate_members.found(now).empty());
}

TEST(DuplicateNodes, AnEmptyProcessIdIsIgnored) {
    DuplicateNodes duplicate_members;
    for (int i = 0; i < 9; ++i) {
        duplicate_members.record_report(node_id('1'), "", Time{});
        duplicate_members.record_report(node_id('1'), process('a'), Time{});
    }
    EXPECT_TRUE(duplicate_members.found(Time{}).empty());
}

// ---- the key pair of root -------------------------------------------------------------------

TEST(RootKeys, TheMarkTellsKeyPairsApartAndLittleElse) {
    crypto::Key256 secret;
    const std::string mark = root_mark(secret, {{"hamster", "keep-this-one-secret"}});
    EXPECT_EQ(mark.size(), 2U);
    const RootPair old{"hamster", "keep-this-one-secret"};
    const RootPair next{"root", "another-one"};
    EXPECT_TRUE(is_same_mark(root_mark(secret, {old, next}), root_mark(secret, {next, old})));
    EXPECT_FALSE(is_same_mark(mark, root_mark(secret, {old, next})));
    EXPECT_TRUE(is_same_mark(mark, root_mark(secret, {{"hamster", "keep-this-one-secret"}})));
    EXPECT_FALSE(is_same_mark(mark, root_mark(secret, {{"hamster", "keep-that-one-secret"}})));
    EXPECT_FALSE(is_same_mark(mark, root_mark(secret, {{"hamste", "rkeep-this-one-secret"}})));
    secret.raw[0] = std::byte{1};  // of another cluster
    EXPECT_FALSE(is_same_mark(mark, root_mark(secret, {{"hamster", "keep-this-one-secret"}})));
}

rpc::Hello hello_for(const std::string& name, const std::string& secret) {
    rpc::Hello hello;
    hello.cluster.raw.fill(std::byte{0xC1});
    rpc::DialTarget& sought = hello.sought.emplace();
    sought.node.raw.fill(std::byte{3});
    sought.name = name;
    sought.mark = root_key_proof(root_proof_key("root", secret, 1), hello.cluster, sought.node);
    return hello;
}

TEST(WrongCluster, OnlyWhoHasTheSameKeyPairIsBelieved) {
    WrongCluster wrong_cluster_notice(
        [](const base::ClusterId& cluster, const base::NodeId& sought) {
            return root_key_proof(root_proof_key("root", "a secret of ours", 1), cluster, sought);
        });
    const runtime::Time now{1'000'000};
    wrong_cluster_notice.record_report(rpc::Hello{}, now);  // of an older release
    wrong_cluster_notice.record_report(hello_for("n3", "another secret"), now);
    EXPECT_EQ(wrong_cluster_notice.notice(now), "");
    wrong_cluster_notice.record_report(hello_for("n3", "a secret of ours"), now);
    EXPECT_NE(wrong_cluster_notice.notice(now).find("-node NEWNAME -replaces n3"),
              std::string::npos);
    EXPECT_NE(wrong_cluster_notice.notice(now + WrongCluster::kHolds), "");
    EXPECT_EQ(wrong_cluster_notice.notice(now + WrongCluster::kHolds + runtime::Micros(1)), "");
    wrong_cluster_notice.record_report(hello_for("n3; rm -rf", "a secret of ours"), now);
    EXPECT_EQ(wrong_cluster_notice.notice(now).find("rm -rf"), std::string::npos)
        << "no name of a node";
}

TEST(RootKeys, NodesThatDifferFromTheMajorityAreNamed) {
    using Names = std::vector<std::string>;
    EXPECT_EQ(nodes_with_other_root({}), Names{});
    EXPECT_EQ(nodes_with_other_root({{"n1", ""}, {"n2", ""}}), Names{});
    EXPECT_EQ(nodes_with_other_root({{"n1", "aa"}, {"n2", ""}, {"n3", "aa"}}), Names{});
    EXPECT_EQ(nodes_with_other_root({{"n1", "bb"}, {"n2", "aa"}, {"n3", "aa"}}), Names{"n1"});
    EXPECT_EQ(nodes_with_other_root({{"n1", "aa"}, {"n2", "bb"}}), Names{"n2"});
}

// ---- between nodes --------------------------------------------------------------------------

// Three members; n1 leads.
class Mixups : public ::testing::Test {
  protected:
    Mixups() {
        proto::KnownMembers known;
        for (const char letter : {'1', '2', '3'}) {
            proto::Node& node = *known.add_nodes();
            node.set_node_id(std::string(node_id(letter).view()));
            node.set_name(std::string("n") + letter);
            node.set_address(std::string("10.0.0.") + letter);
        }
        roster_.know(known);
    }
    std::unique_ptr<MisconfigDetector> start(char letter, char id,
                                             const std::vector<std::string>& marks = {"aa"}) {
        return std::make_unique<MisconfigDetector>(&roster_, node_id(letter), process(id),
                                                   [marks] { return marks; });
    }
    // Over the wire and back.
    void ask(MisconfigDetector& asker, char asker_letter, bool leads, MisconfigDetector& asked,
             char asked_letter, const std::string& address = {}) {
        proto::HealthRequest request;
        request.set_address(address);
        asker.ask(node_id(asked_letter), leads, now_, &request);
        proto::Health health;
        asked.answer(node_id(asker_letter), request, now_, &health);
        asker.record_report(node_id(asked_letter), health, now_);
    }
    void pass() { now_ = now_ + seconds(1); }

    Roster roster_;
    Time now_;
};

TEST_F(Mixups, ACopyOfAFollowerIsNamed) {
    const auto n1 = start('1', 'a');
    const auto n2 = start('2', 'b');
    const auto copy = start('2', 'c');
    for (int i = 0; i < 5; ++i, pass()) {
        ask(*n1, '1', true, *n2, '2');
        ask(*copy, '2', false, *n1, '1', "10.0.0.9");
    }
    ASSERT_EQ(n1->notes(now_).size(), 1U);
    EXPECT_TRUE(n1->notes(now_)[0].starts_with("n2 runs twice, also at 10.0.0.9:"));
    EXPECT_TRUE(n2->runs_twice(now_));
    EXPECT_TRUE(copy->runs_twice(now_));
    EXPECT_FALSE(n1->runs_twice(now_));
    for (int i = 0; i < 25; ++i, pass()) ask(*n1, '1', true, *n2, '2');
    EXPECT_TRUE(n1->notes(now_).empty());
    EXPECT_FALSE(n2->runs_twice(now_));
}

TEST_F(Mixups, TheLeaderLearnsOfItsOwnCopyFromOthers) {
    const auto n1 = start('1', 'a');
    const auto n2 = start('2', 'b');
    const auto copy = start('1', 'c');
    for (int i = 0; i < 5; ++i, pass()) {
        ask(*n1, '1', true, *n2, '2');
        ask(*copy, '1', false, *n2, '2', "10.0.0.9");
    }
    EXPECT_TRUE(n2->note_of(node_id('1'), now_).starts_with("n1 runs twice, also at 10.0.0.9:"));
    EXPECT_EQ(n2->note_of(node_id('3'), now_), "");
    ask(*n1, '1', true, *n2, '2');
    ASSERT_EQ(n1->notes(now_).size(), 1U);
    EXPECT_TRUE(n1->notes(now_)[0].starts_with("n1 runs twice, also at 10.0.0.9:"));
    EXPECT_TRUE(n1->runs_twice(now_));
    EXPECT_TRUE(copy->runs_twice(now_));
}

TEST_F(Mixups, AnotherKeyPairOfRootIsNamed) {
    const auto n1 = start('1', 'a');
    const auto n2 = start('2', 'b');
    const auto n3 = start('3', 'c', {"bb"});
    ask(*n1, '1', true, *n2, '2');
    EXPECT_TRUE(n1->notes(now_).empty());
    ask(*n1, '1', true, *n3, '3');
    ASSERT_EQ(n1->notes(now_).size(), 1U);
    EXPECT_TRUE(n1->notes(now_)[0].starts_with("n3 has another key pair of root"));
}

// They use another cluster secret for a moment, and so show another mark of the same key pair.
TEST_F(Mixups, AKeyPairIsKnownUnderBothClusterSecrets) {
    const auto n1 = start('1', 'a', {"new", "old"});
    const auto n2 = start('2', 'b', {"old", "new"});
    const auto n3 = start('3', 'c', {"old"});
    ask(*n1, '1', true, *n2, '2');
    ask(*n1, '1', true, *n3, '3');
    EXPECT_TRUE(n1->notes(now_).empty());
}

}  // namespace
}  // namespace hamster::cluster
