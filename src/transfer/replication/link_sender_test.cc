// A sender and apply together, against a destination that does as it is told.
#include "transfer/replication/link_sender.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "meta/schema/level.h"
#include "meta/schema/origin.h"
#include "meta/testing/scene.h"

namespace hamster::transfer::link_sender_test {
namespace {

using namespace meta::testing;
using runtime::Task;
using s3client::Outcome;
using Ids = std::vector<std::string>;
using std::chrono::milliseconds;

class SlowMetadata final : public meta::Group {
  public:
    explicit SlowMetadata(runtime::World* world) : world_(world) {}
    Task<Result<Answer>> propose(Command command) override {
        co_await world_->clock.sleep(milliseconds(5));
        const Answer answer = replica.apply(std::move(command));
        if (loses_answers && ++proposed_ % 3 == 0) co_return fail(Code::kUnknownOutcome, "lost");
        co_return answer;
    }
    Task<Result<meta::View>> view() override {
        meta::View taken = replica.view();
        co_await world_->clock.sleep(milliseconds(1));
        co_return taken;
    }
    meta::View here() override { return replica.view(); }
    [[nodiscard]] std::uint64_t master_key_changes() const override { return 0; }
    std::uint64_t stamp_now() override { return replica.now; }
    std::uint64_t clocks_now() override { return replica.now; }
    Task<void> stop() override { co_return; }

    BareReplica replica;
    bool loses_answers = false;

  private:
    runtime::World* world_;
    int proposed_ = 0;
};

struct FarSide {
    runtime::World* world = nullptr;
    bool is_hamster = false;
    bool is_down = false;
    std::string epoch = "first";
    // Keys.
    std::set<std::string> hangs = {};
    std::set<std::string> fails = {};
    std::set<std::string> refuses = {};
    std::map<std::string, std::vector<Shipment>> got = {};

    Ids ids_of(const std::string& key) {
        Ids ids;
        for (const Shipment& shipment : got[key]) ids.push_back(shipment.version.version_id());
        return ids;
    }
};

class ToldDestination final : public Destination {
  public:
    explicit ToldDestination(FarSide* far) : far_(far) {}
    [[nodiscard]] bool is_hamster() const override { return far_->is_hamster; }
    [[nodiscard]] const std::string& epoch() const override { return far_->epoch; }
    Task<Outcome<Arrival>> send(Shipment shipment) override {
        const std::string key = shipment.key;
        co_await far_->world->clock.sleep(milliseconds(1 + far_->world->random.below(20)));
        while (far_->hangs.contains(key)) co_await far_->world->clock.sleep(milliseconds(100));
        if (far_->is_down || far_->fails.contains(key)) {
            co_return std::unexpected(s3client::Failure{.message = "broken"});
        }
        if (far_->refuses.contains(key)) co_return Arrival{.refusal = "not this one"};
        far_->got[key].push_back(std::move(shipment));
        co_return Arrival{.remote_version = "there"};
    }
    Task<Outcome<ComparedPage>> compare(std::string) override { co_return ComparedPage{}; }

  private:
    FarSide* far_;
};

Task<Outcome<std::unique_ptr<Destination>>> meet_far_side(FarSide* far) {
    co_await far->world->clock.sleep(milliseconds(2));
    if (far->is_down) co_return std::unexpected(s3client::Failure{.message = "down"});
    co_return std::unique_ptr<Destination>(std::make_unique<ToldDestination>(far));
}

class LinkSenderTest : public ::testing::Test {
  protected:
    void SetUp() override {
        role.leads = true;
        context.options.page_size = 5;
        context.options.parallel = 3;
        ok(raise_level(meta::kTransfersFrom));
        ok(create_bucket("photos", kBucket));
        ok(set_versioning(kBucket));
        remote.set_name("far");
        remote.set_url("http://far");
        remote.set_sealed_secret("sealed");
        Command command;
        *command.mutable_put_remote()->mutable_remote() = remote;
        ok(command);
    }
    void TearDown() override {
        far.hangs.clear();
        if (sender == nullptr) return;
        sender->close();
        sim.run_for(std::chrono::seconds(5));
        EXPECT_TRUE(sender->has_ended());
    }

    Answer ok(const Command& command) {
        ++metadata.replica.now;
        Answer answer = metadata.replica.apply(command);
        EXPECT_EQ(answer.status(), Answer::OK) << answer.detail();
        return answer;
    }
    std::string put(const std::string& key) {
        return ok(put_object(kBucket, key, "", 0)).version_id();
    }
    void replicate(const std::string& prefix = "") {
        Command command;
        auto& body = *command.mutable_put_bucket_setting();
        body.set_bucket_id(kBucket);
        body.set_kind(proto::BucketSetting::kReplication);
        auto& rule = *body.mutable_setting()->mutable_replication()->add_rules();
        rule.set_is_enabled(true);
        rule.set_prefix(prefix);
        rule.set_remote("far");
        rule.set_bucket("copy");
        ok(command);
    }
    proto::Link link() { return meta::all_links(metadata.here()).value().at(0); }
    void pass(std::uint64_t ms) {
        if (sender == nullptr) {
            sender = std::make_shared<LinkSender>(&context, &gate, link(), remote, nullptr,
                                                  [this] { return meet_far_side(&far); });
        }
        for (std::uint64_t passed = 0; passed < ms; passed += context.options.look_every_ms) {
            sim.run(look_once(this));
            sim.run_for(milliseconds(context.options.look_every_ms));
        }
    }
    static Task<void> look_once(LinkSenderTest* self) {
        self->sender->look(self->metadata.here(), self->link());
        co_return;
    }

    runtime::sim::Simulator sim{1};
    SlowMetadata metadata{&sim.harness()};
    FarSide far{.world = &sim.harness()};
    Role role;
    Context context{.world = &sim.harness(), .metadata = &metadata, .role = &role};
    proto::Remote remote;
    runtime::Gate gate;
    std::shared_ptr<LinkSender> sender;
};

TEST_F(LinkSenderTest, AnotherStoreGetsEachVersionOnceAndInOrder) {
    std::map<std::string, Ids> written;
    const auto write_round = [&] {
        for (int i = 0; i < 20; ++i) {
            const std::string key = fmt::format("key{}", i);
            written[key].push_back(put(key));
        }
    };
    for (int round = 0; round < 7; ++round) write_round();
    replicate();
    metadata.loses_answers = true;
    for (int round = 0; round < 10; ++round) {
        write_round();
        far.is_down = round == 6;
        pass(250);
    }
    pass(240'000);
    EXPECT_EQ(link().owed(), 0U);
    EXPECT_EQ(link().error(), "");
    for (const auto& [key, ids] : written) EXPECT_EQ(far.ids_of(key), ids) << key;
}

TEST_F(LinkSenderTest, ALoneWriteIsSettledAtTheNextLook) {
    replicate();
    pass(1000);
    const std::string first = put("key");
    const std::string second = put("key");
    pass(250);
    EXPECT_EQ(link().owed(), 0U);
    const std::vector<Shipment>& got = far.got["key"];
    ASSERT_EQ(got.size(), 2U);
    EXPECT_EQ(got[0].older, "");
    EXPECT_EQ(got[0].newer, second);
    EXPECT_EQ(got[1].older, first);
    EXPECT_EQ(got[1].newer, "");
    EXPECT_FALSE(got[0].may_be_there);
    EXPECT_EQ(got[0].as_of.size(), 32U);
    EXPECT_LT(got[0].as_of, got[1].as_of);
}

TEST_F(LinkSenderTest, BadKeysHoldUpNoOther) {
    replicate();
    far.hangs = {"hangs"};
    far.refuses = {"refused"};
    put("hangs");
    put("refused");
    for (int i = 0; i < 20; ++i) {
        const std::string key = fmt::format("fails{}", i);
        far.fails.insert(key);
        put(key);
    }
    for (int i = 0; i < 30; ++i) put(fmt::format("good{}", i));
    pass(60'000);
    EXPECT_EQ(far.got.size(), 30U);
    EXPECT_EQ(link().failed(), 1U);

    far.hangs.clear();
    far.fails.clear();
    far.refuses.clear();
    pass(60'000);
    EXPECT_EQ(link().owed(), 1U);
    EXPECT_TRUE(far.got["fails0"].at(0).may_be_there);
    pass(context.options.retry_failed_every_ms);
    EXPECT_EQ(link().owed(), 0U);
}

TEST_F(LinkSenderTest, WhatChangesOnItsWayIsSentAgain) {
    replicate();
    far.hangs = {"key"};
    put("key");
    pass(2000);
    Command command;
    command.mutable_put_tags()->set_bucket_id(kBucket);
    command.mutable_put_tags()->set_key("key");
    command.mutable_put_tags()->add_tags()->set_name("late");
    ok(command);
    far.hangs.clear();
    pass(1000);
    ASSERT_EQ(far.got["key"].size(), 2U);
    EXPECT_EQ(far.got["key"][1].version.headers().tags_size(), 1);
    EXPECT_EQ(link().owed(), 0U);
}

TEST_F(LinkSenderTest, SweepsWhileTheRemoteIsDownAndAgainForAnotherEpoch) {
    far.is_hamster = true;
    far.is_down = true;
    for (int i = 0; i < 12; ++i) put(fmt::format("key{}", i));
    put("other");
    replicate();
    pass(2000);
    EXPECT_EQ(link().sweep(), proto::Link::NO_SWEEP);
    EXPECT_EQ(link().owed(), 13U);
    EXPECT_NE(link().error(), "");

    replicate("key");
    far.is_down = false;
    pass(20'000);
    EXPECT_EQ(far.got.size(), 12U);
    EXPECT_EQ(link().owed(), 0U);
    EXPECT_EQ(link().error(), "");

    far.got.clear();
    far.epoch = "second";
    pass(context.options.greet_every_ms + 5000);
    EXPECT_EQ(far.got.size(), 12U);
    EXPECT_EQ(link().owed(), 0U);
}

}  // namespace
}  // namespace hamster::transfer::link_sender_test
