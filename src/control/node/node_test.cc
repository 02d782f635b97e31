#include "node/node.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "admin/ops/users.h"
#include "iam/change.h"
#include "runtime/sim/simulator.h"

namespace hamster::node {
namespace {

using runtime::Micros;
using runtime::Task;
using runtime::sim::Simulator;

Options small() {
    Options options;
    options.s3_address = "0.0.0.0:9000";
    options.admin_address = "0.0.0.0:9001";
    options.control_address = "0.0.0.0:9002";
    options.root = {"hamster", "keep-this-one-secret"};
    options.fit_to_disk = false;
    options.shards.segment_bytes = 4U << 20U;
    options.shards.small_segment_bytes = 1U << 20U;
    options.meta.wal_file_bytes = 1U << 20U;
    return options;
}

// A process on a machine: its keys and its node.
struct NodeProcess {
    explicit NodeProcess(runtime::World* w) : world(w), keys(&w->random) {}
    runtime::World* world;
    crypto::PredictableKeySource keys;
    Options options = small();
    std::unique_ptr<Node> node;
    std::optional<Error> error;
};

Task<void> init(NodeProcess* process) {
    auto made = co_await init_data_dir(process->world, &process->keys, process->options);
    if (!made) process->error = made.error();
}

Task<void> serve(NodeProcess* process) {
    std::vector<runtime::World*> io{process->world};
    auto opened =
        co_await Node::open(process->world, std::move(io), &process->keys, process->options);
    if (!opened) {
        process->error = opened.error();
        co_return;
    }
    process->node = std::move(*opened);
}

Task<void> stop(NodeProcess* process) { co_await process->node->stop(); }

Task<void> fetch(runtime::World* client, std::string address, std::string request,
                 std::string* out) {
    out->clear();
    const runtime::Time deadline = client->clock.now() + Micros(60'000'000);
    auto connected = co_await client->network.connect(std::move(address), deadline);
    if (!connected) co_return;
    const std::unique_ptr<runtime::Stream> stream = std::move(*connected);
    std::vector<base::Bytes> pieces{base::as_bytes(request)};
    auto written = co_await stream->write(std::move(pieces));
    if (!written) co_return;
    std::string chunk(4096, '\0');
    while (true) {
        auto got = co_await stream->read_some(
            base::MutableBytes(reinterpret_cast<std::byte*>(chunk.data()), chunk.size()));
        if (!got || *got == 0) co_return;
        out->append(chunk.data(), *got);
    }
}

class NodeTest : public ::testing::Test {
  protected:
    void boot() { process_ = std::make_unique<NodeProcess>(&machine_.boot()); }
    void crash() {
        machine_.crash([this] { process_.reset(); });
    }
    void found() {
        boot();
        ASSERT_TRUE(sim_.run_on(machine_, init(process_.get())));
        ASSERT_FALSE(process_->error) << process_->error->context;
        crash();
    }
    void start() {
        boot();
        ASSERT_TRUE(sim_.run_on(machine_, serve(process_.get())));
        ASSERT_FALSE(process_->error) << process_->error->context;
    }
    void stop_and_end() {
        ASSERT_TRUE(sim_.run_on(machine_, stop(process_.get())));
        crash();
    }
    std::string ask(std::string port, std::string request) {
        std::string answer;
        sim_.run(fetch(&sim_.harness(), "a:" + port, std::move(request), &answer));
        return answer;
    }
    std::string get(std::string port, const std::string& path) {
        return ask(std::move(port), "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n");
    }
    std::string post(const std::string& path, const std::string& body) {
        return ask("9002", "POST " + path + " HTTP/1.1\r\nHost: a\r\nContent-Length: " +
                               std::to_string(body.size()) + "\r\n\r\n" + body);
    }
    Simulator sim_{11};
    runtime::sim::Machine& machine_ = sim_.machine("a");
    std::unique_ptr<NodeProcess> process_;
};

TEST_F(NodeTest, BootsStopsCrashesAndBootsAgain) {
    found();
    if (HasFatalFailure()) return;
    for (int i = 0; i < 3; ++i) {
        start();
        if (HasFatalFailure()) return;
        EXPECT_TRUE(get("9001", "/readyz").starts_with("HTTP/1.1 200 "));
        EXPECT_TRUE(get("9001", "/healthz").starts_with("HTTP/1.1 200 "));
        if (i == 1) {
            crash();
        } else {
            stop_and_end();
        }
    }
}

// A node at rest notices it all the same, and who asks is not kept waiting by the disk.
TEST_F(NodeTest, HealthChecksTellOfADiskThatHangsAndFails) {
    found();
    start();
    if (HasFatalFailure()) return;
    machine_.set_faults({.slow_ppm = 1'000'000});
    const runtime::Time begun = sim_.now();
    EXPECT_TRUE(get("9001", "/healthz").starts_with("HTTP/1.1 200 "));
    EXPECT_TRUE(get("9001", "/readyz").starts_with("HTTP/1.1 200 "));
    EXPECT_LT((sim_.now() - begun).count(), 100'000);
    sim_.run_for(Micros(20'000'000));
    machine_.set_faults({.write_eio_ppm = 1'000'000, .sync_eio_ppm = 1'000'000});
    EXPECT_TRUE(get("9001", "/healthz").starts_with("HTTP/1.1 200 "));
    sim_.run_for(Micros(2'000'000));
    const std::string health = get("9001", "/healthz");
    EXPECT_TRUE(health.starts_with("HTTP/1.1 503 "));
    EXPECT_NE(health.find("\r\n\r\nunhealthy: the metadata takes no writes"), std::string::npos);
    EXPECT_TRUE(get("9001", "/readyz").starts_with("HTTP/1.1 503 "));
    EXPECT_NE(get("9001", "/metrics").find("\nhamster_ready 0\n"), std::string::npos);
    crash();
}

TEST_F(NodeTest, AdminAnswersWhatItKnowsAndNothingElse) {
    found();
    start();
    if (HasFatalFailure()) return;
    const std::string metrics = get("9001", "/metrics");
    EXPECT_NE(metrics.find("hamster_build_info{version=\""), std::string::npos);
    EXPECT_NE(metrics.find("\nhamster_ready 1\n"), std::string::npos);
    EXPECT_NE(metrics.find("\nhamster_objects 0\n"), std::string::npos);
    EXPECT_TRUE(get("9001", "/").starts_with("HTTP/1.1 404 "));
    EXPECT_TRUE(get("9001", "/v1/users").starts_with("HTTP/1.1 404 "));
    EXPECT_TRUE(
        ask("9001", "POST /metrics HTTP/1.1\r\nHost: a\r\n\r\n").starts_with("HTTP/1.1 405 "));
    EXPECT_TRUE(ask("9001", "GET /metrics HTTP/1.1\nHost: a\n\n").starts_with("HTTP/1.1 4"));
    EXPECT_TRUE(ask("9001", "POST /x HTTP/1.1\r\nHost: a\r\nContent-Length: 99999999\r\n\r\n")
                    .starts_with("HTTP/1.1 413 "));
    stop_and_end();
}

TEST_F(NodeTest, UsersLiveThroughTheControlApi) {
    found();
    start();
    if (HasFatalFailure()) return;
    const std::string made = post("/v1/users/create", R"({"name":"ann"})");
    EXPECT_TRUE(made.starts_with("HTTP/1.1 200 ")) << made;
    EXPECT_NE(made.find("\"access_key_id\":\""), std::string::npos);
    EXPECT_NE(made.find("\"secret_access_key\":\""), std::string::npos);
    EXPECT_TRUE(post("/v1/users/create", R"({"name":"ann"})").starts_with("HTTP/1.1 409 "));
    EXPECT_TRUE(post("/v1/users/create", R"({"name":"root"})").starts_with("HTTP/1.1 400 "));
    EXPECT_TRUE(post("/v1/users/create", R"({"name":7})").starts_with("HTTP/1.1 400 "));
    EXPECT_TRUE(post("/v1/users/create", "nonsense").starts_with("HTTP/1.1 400 "));
    EXPECT_TRUE(post("/v1/users/disable", R"({"name":"bob"})").starts_with("HTTP/1.1 404 "));
    EXPECT_TRUE(post("/v1/users/disable", R"({"name":"ann"})").starts_with("HTTP/1.1 200 "));
    const std::string list = get("9002", "/v1/users");
    EXPECT_NE(list.find(R"("name":"ann")"), std::string::npos);
    EXPECT_NE(list.find(R"("disabled":true)"), std::string::npos);
    EXPECT_EQ(list.find("secret"), std::string::npos);
    EXPECT_TRUE(get("9002", "/v1/users/create").starts_with("HTTP/1.1 405 "));
    EXPECT_NE(get("9002", "/v1/status").find(R"("state":"serving")"), std::string::npos);
    crash();
    start();
    if (HasFatalFailure()) return;
    EXPECT_NE(get("9002", "/v1/users").find(R"("name":"ann")"), std::string::npos);
    EXPECT_TRUE(post("/v1/users/delete", R"({"name":"ann"})").starts_with("HTTP/1.1 200 "));
    EXPECT_EQ(get("9002", "/v1/users").find(R"("name":"ann")"), std::string::npos);
    stop_and_end();
}

Task<iam::Outcome<>> set_disabled(NodeProcess* process, std::string name, bool disabled) {
    iam::Plan plan = [name, disabled](const meta::View& view,
                                      proto::Command* command) -> iam::Outcome<> {
        return admin::plan_disabling(view, name, disabled, 0, command);
    };
    return iam::change(&process->node->metadata(), nullptr, std::move(plan));
}

Task<void> follow_a_user(NodeProcess* process) {
    Node* node = process->node.get();
    admin::Identities& identities = node->identities();
    const admin::RootKeyPairs root({small().root, {"second", "as-good-as-the-first"}});
    admin::Credentials credentials(&root, &node->metadata(), &identities);
    auto found = co_await credentials.find("hamster");
    EXPECT_TRUE(found && *found && (*found)->identity.is_root());
    found = co_await credentials.find("second");
    EXPECT_TRUE(found && *found && (*found)->secret == "as-good-as-the-first");
    auto nobody = co_await credentials.find("NOBODY");
    EXPECT_TRUE(nobody && !*nobody);
    auto made = co_await identities.create_user("ann");
    EXPECT_TRUE(made.has_value());
    EXPECT_EQ(made->access_key_id.size(), 20U);
    EXPECT_EQ(made->secret_access_key.size(), 40U);
    for (int i = 0; i < 2; ++i) {  // looked up, then remembered
        auto ann = co_await credentials.find(made->access_key_id);
        EXPECT_TRUE(ann && *ann);
        EXPECT_EQ((*ann)->secret, made->secret_access_key);
        EXPECT_EQ((*ann)->identity.name, "ann");
        EXPECT_FALSE((*ann)->identity.is_root());
    }
    auto disabled = co_await set_disabled(process, "ann", true);
    EXPECT_TRUE(disabled.has_value());
    auto refused = co_await credentials.find(made->access_key_id);
    EXPECT_TRUE(refused && !*refused);
    auto enabled = co_await set_disabled(process, "ann", false);
    EXPECT_TRUE(enabled.has_value());
    auto second = co_await identities.create_key("ann");
    EXPECT_TRUE(second.has_value());
    auto revoked = co_await identities.revoke_key(made->access_key_id);
    EXPECT_TRUE(revoked.has_value());
    refused = co_await credentials.find(made->access_key_id);
    EXPECT_TRUE(refused && !*refused);
    auto kept = co_await credentials.find(second->access_key_id);
    EXPECT_TRUE(kept && *kept && (*kept)->secret == second->secret_access_key);
    auto again = co_await identities.revoke_key(made->access_key_id);
    EXPECT_EQ(again.error().code, Code::kNotFound);
}

TEST_F(NodeTest, CredentialsFollowEveryChangeAtOnce) {
    found();
    start();
    if (HasFatalFailure()) return;
    EXPECT_TRUE(sim_.run_on(machine_, follow_a_user(process_.get())));
    stop_and_end();
}

// Nobody has to remember it, and nothing waits for the last day.
TEST_F(NodeTest, CertificatesAreRenewedAfterAYear) {
    constexpr std::int64_t kDayMs = 24LL * 3600 * 1000;
    found();
    start();
    if (HasFatalFailure()) return;
    const auto certificate = machine_.durable_content("node.crt");
    const auto key = machine_.durable_content("node.key");
    for (const std::int64_t day : {364, 367}) {
        machine_.set_clock_offset_ms(day * kDayMs);
        const std::string name = "user" + std::to_string(day);
        EXPECT_TRUE(
            post("/v1/users/create", R"({"name":")" + name + R"("})").starts_with("HTTP/1.1 200 "));
        sim_.run_for(std::chrono::seconds(2));
        EXPECT_EQ(machine_.durable_content("node.crt") == certificate, day == 364) << day;
    }
    EXPECT_EQ(machine_.durable_content("node.key"), key);
    crash();
    start();
    if (HasFatalFailure()) return;
    stop_and_end();
}

TEST_F(NodeTest, WeakRootCredentialsAreRefused) {
    found();
    if (HasFatalFailure()) return;
    for (const auto& [id, secret] : std::vector<std::pair<std::string, std::string>>{
             {"", ""},
             {"hamster", ""},
             {"hamster", "short"},
             {"minioadmin", "minioadmin"},
             {"admin", "password"},
             {"AKIAIOSFODNN7EXAMPLE", "something-long"},
             {"a b", "long-enough"}}) {
        const auto checked = admin::check_root_credential(id, secret);
        ASSERT_FALSE(checked.has_value()) << id;
        EXPECT_NE(checked.error().context.find("HAMSTER_"), std::string::npos);
    }
    EXPECT_TRUE(admin::check_root_credential("hamster", "keep-this-one-secret").has_value());
}

Task<void> put_file(runtime::World* world, std::string path, std::string content) {
    auto written = co_await runtime::write_file(&world->disk, std::move(path), std::move(content));
    EXPECT_TRUE(written.has_value());
}

TEST_F(NodeTest, StoresOfAnotherClusterAreRefusedUntouched) {
    found();
    if (HasFatalFailure()) return;
    boot();
    Identity other;
    other.cluster.raw.fill(std::byte{7});
    other.node.raw.fill(std::byte{8});
    ASSERT_TRUE(sim_.run_on(
        machine_, put_file(process_->world, std::string(kFormatFile), format_identity(other))));
    const auto vote = machine_.durable_content("meta/vote");
    ASSERT_TRUE(vote.has_value());
    ASSERT_TRUE(sim_.run_on(machine_, serve(process_.get())));
    ASSERT_TRUE(process_->error);
    EXPECT_NE(process_->error->context.find("another cluster"), std::string::npos);
    EXPECT_EQ(machine_.durable_content("meta/vote"), vote);
    crash();
}

TEST_F(NodeTest, AnEmptyDirectoryOfSegmentsIsRefused) {
    found();
    if (HasFatalFailure()) return;
    for (const char* name : {"segments.here", "00000001.small", "00000002.small"}) {
        const std::string path = std::string("shards/segments/") + name;
        if (machine_.durable_content(path)) machine_.remove_file(path);
    }
    boot();
    ASSERT_TRUE(sim_.run_on(machine_, serve(process_.get())));
    ASSERT_TRUE(process_->error);
    EXPECT_NE(process_->error->context.find("shards/segments/"), std::string::npos);
    crash();
}

// An init that is interrupted anywhere can be repeated, and the node it makes then serves.
Task<void> mint(NodeProcess* founder, std::string* token) {
    auto minted =
        co_await founder->node->cluster().join_server().mint(60'000, founder->options.listen);
    if (minted) *token = minted->text;
}

Task<void> join(NodeProcess* process, std::string token) {
    auto made =
        co_await join_data_dir(process->world, &process->keys, process->options, std::move(token));
    if (!made) process->error = made.error();
}

Task<void> take_out(NodeProcess* at, base::NodeId node, std::string* refusal) {
    auto removed = co_await at->node->cluster().controller().remove(node);
    if (!removed) *refusal = removed.error().context;
}

class GrowthTest : public NodeTest {
  protected:
    void SetUp() override {
        found();
        boot();
        process_->options.listen = "10.0.0.1:7946";
        ASSERT_TRUE(sim_.run_on(machine_, serve(process_.get())));
        ASSERT_FALSE(process_->error) << process_->error->context;
    }
    void TearDown() override {
        for (auto& [name, process] : joined_)
            sim_.machine(name).crash([&process] { process.reset(); });
        crash();
    }
    void add(int number) {
        std::string token;
        ASSERT_TRUE(sim_.run_on(machine_, mint(process_.get(), &token)));
        Options options = small();
        options.name = "n" + std::to_string(number);
        options.listen = "10.0.0." + std::to_string(number) + ":7946";
        options.s3_address = options.admin_address = options.control_address = "";
        runtime::sim::Machine& machine = sim_.machine(options.name);
        std::unique_ptr<NodeProcess>& process = joined_[options.name];
        process = std::make_unique<NodeProcess>(&machine.boot());
        process->options = options;
        ASSERT_TRUE(sim_.run_on(machine, join(process.get(), token)));
        ASSERT_FALSE(process->error) << process->error->context;
        machine.crash([&process] { process.reset(); });
        process = std::make_unique<NodeProcess>(&machine.boot());
        process->options = options;
        ASSERT_TRUE(sim_.run_on(machine, serve(process.get())));
        ASSERT_FALSE(process->error) << process->error->context;
    }
    std::map<std::string, std::unique_ptr<NodeProcess>> joined_;
};

// The layout that gives it places is in the log and not yet applied: it looks empty, and is not.
TEST_F(GrowthTest, ANewcomerThatGetsPlacesWhileItIsRemovedIsToBeDrained) {
    const Micros minute(60'000'000);
    for (const int number : {2, 3}) ASSERT_NO_FATAL_FAILURE(add(number));
    sim_.run_for(minute);
    for (const char* voter : {"a", "n2", "n3"}) {  // a commit takes longer than a read
        sim_.machine(voter).set_faults({.extra_latency = Micros(20'000)});
    }
    ASSERT_NO_FATAL_FAILURE(add(4));  // it does not get to vote
    const base::NodeId id = joined_.at("n4")->node->identity().node;
    const raft::Driver& driver = process_->node->metadata().driver();
    const auto is_applied = [&] { return driver.applied() == driver.core().log().last().index; };
    const auto is_learner = [&] { return driver.core().members().learners.contains(id); };
    ASSERT_TRUE(sim_.run_until([&] { return is_learner() && is_applied(); }, minute));
    ASSERT_TRUE(sim_.run_until([&] { return !is_applied(); }, minute));
    std::string refusal;
    ASSERT_TRUE(sim_.run_on(machine_, take_out(process_.get(), id, &refusal)));
    EXPECT_EQ(refusal, "n4 has just got a place for objects: `hamster drain n4` first");
}

Task<void> hand_to(NodeProcess* at, base::NodeId node, std::string* refusal) {
    auto done = co_await at->node->cluster().controller().transfer(node);
    *refusal = done ? "" : done.error().context;
}

// Three nodes whose disks take about 1 ms for a write. The founder leads.
class DyingDiskTest : public GrowthTest {
  protected:
    static constexpr Micros kSecond{1'000'000};
    void SetUp() override {
        set_slowdown("a", 1);
        GrowthTest::SetUp();
        for (const int number : {2, 3}) {
            set_slowdown("n" + std::to_string(number), 1);
            ASSERT_NO_FATAL_FAILURE(add(number));
        }
        sim_.run_for(30 * kSecond);
        ASSERT_TRUE(meta::leads(process_->node->metadata()));
    }
    void set_slowdown(const std::string& machine, std::uint32_t times) {
        sim_.machine(machine).set_faults({.extra_latency = Micros(800), .slowdown = times});
    }
    // Null: none.
    NodeProcess* leader() {
        if (meta::leads(process_->node->metadata())) return process_.get();
        for (const auto& [name, process] : joined_) {
            if (process && meta::leads(process->node->metadata())) return process.get();
        }
        return nullptr;
    }
    // The reasons of all members, as the leader has them.
    std::string reasons() {
        if (leader() == nullptr) return {};
        const proto::ClusterStatus status = leader()->node->cluster().controller().members_here();
        std::string all;
        for (const auto& member : status.members()) all += member.health().disk_degraded();
        return all;
    }
    bool is_named_within(Micros time) {
        for (; time.count() > 0 && reasons().empty(); time -= kSecond) sim_.run_for(kSecond);
        return !reasons().empty();
    }
};

TEST_F(DyingDiskTest, TwentyTimesAsSlowIsNamedWithinThirtySecondsAndDoesNotLeadAgain) {
    set_slowdown("a", 20);
    ASSERT_TRUE(is_named_within(30 * kSecond));
    sim_.run_for(3 * kSecond);
    EXPECT_TRUE(reasons().starts_with("its disk is slow: a small write takes ")) << reasons();
    EXPECT_TRUE(get("9001", "/metrics").contains("hamster_disk_degraded{reason=\"slow\"} 1"));
    ASSERT_NE(leader(), nullptr);
    ASSERT_NE(leader(), process_.get());
    std::string refusal;
    ASSERT_TRUE(
        sim_.run_on(machine_, hand_to(process_.get(), process_->node->identity().node, &refusal)));
    EXPECT_TRUE(refusal.contains("is degraded")) << refusal;

    crash();
    boot();
    ASSERT_TRUE(sim_.run_on(machine_, serve(process_.get())));
    ASSERT_FALSE(process_->error) << process_->error->context;
    sim_.run_for(3 * kSecond);
    EXPECT_NE(reasons(), "") << "a restart heals nothing";
    const auto leads_here = [this] { return leader() == process_.get(); };
    for (int election = 0; election < 6; ++election) {
        ASSERT_NE(leader(), nullptr);
        runtime::sim::Machine& leading = sim_.machine(leader()->options.name);
        leading.pause();
        EXPECT_FALSE(sim_.run_until(leads_here, 2 * kSecond));
        leading.resume();
        EXPECT_FALSE(sim_.run_until(leads_here, 2 * kSecond));
    }

    EXPECT_TRUE(post("/v1/disk/accept", "{}").contains("\"was_degraded\":\"its disk is slow"));
    sim_.run_for(2 * kSecond);
    EXPECT_FALSE(is_named_within(40 * kSecond));
}

TEST_F(DyingDiskTest, AllSlowAtOnceNamesNobodyAndAllDyingStillHaveALeader) {
    for (const char* name : {"a", "n2", "n3"}) set_slowdown(name, 20);
    EXPECT_FALSE(is_named_within(40 * kSecond));
    for (const char* name : {"n2", "n3", "a"}) {  // the leader last
        sim_.machine(name).set_faults({.write_eio_ppm = 1'000'000});
        sim_.run_for(4 * kSecond);  // at rest, only the probes write
        set_slowdown(name, 1);
    }
    EXPECT_TRUE(reasons().starts_with("its disk has reported ")) << reasons();
    ASSERT_EQ(leader(), process_.get());
    std::string refusal;
    const base::NodeId next = joined_.at("n2")->node->identity().node;
    ASSERT_TRUE(sim_.run_on(machine_, hand_to(process_.get(), next, &refusal)));
    EXPECT_EQ(refusal, "");
    sim_.machine("n2").crash([this] { joined_.erase("n2"); });
    EXPECT_TRUE(sim_.run_until([this] { return leader() != nullptr; }, 10 * kSecond));
}

TEST(NodeInit, CrashesAtEveryBoundary) {
    for (std::uint64_t boundary = 1;; ++boundary) {
        SCOPED_TRACE(boundary);
        ASSERT_LT(boundary, 2000U);
        Simulator sim(boundary);
        auto& machine = sim.machine("a");
        auto process = std::make_unique<NodeProcess>(&machine.boot());
        machine.crash_at_io(boundary, [&] { machine.crash([&] { process.reset(); }); });
        const bool survived = sim.run_on(machine, init(process.get()));
        if (survived) {
            machine.disarm_crash();
            ASSERT_FALSE(process->error) << process->error->context;
            machine.crash([&] { process.reset(); });
        }
        process = std::make_unique<NodeProcess>(&machine.boot());
        ASSERT_TRUE(sim.run_on(machine, init(process.get())));
        // kAlreadyExists: the first one had done everything.
        if (process->error) {
            ASSERT_EQ(process->error->code, Code::kAlreadyExists) << process->error->context;
            process->error.reset();
        }
        machine.crash([&] { process.reset(); });
        process = std::make_unique<NodeProcess>(&machine.boot());
        ASSERT_TRUE(sim.run_on(machine, serve(process.get())));
        ASSERT_FALSE(process->error) << process->error->context;
        machine.crash([&] { process.reset(); });
        if (survived) break;
    }
}

TEST(Sizes, CachesFollowTheMemory) {
    const auto caches_mib = [](std::uint64_t memory_mib) {
        Options options;
        fit_to_memory(&options, memory_mib << 20U);
        return (options.meta.store.cache_bytes + options.shards.index_cache_bytes) >> 20U;
    };
    EXPECT_EQ(caches_mib(0), 16U);
    EXPECT_EQ(caches_mib(512), 64U);
    EXPECT_EQ(caches_mib(2048), 96U);
    EXPECT_EQ(caches_mib(65'536), 2048U);
}

TEST(Sizes, BodiesGetMemoryByCoresAndDisks) {
    const auto bodies_mib = [](std::uint64_t memory_gib, std::size_t cores, std::size_t disks) {
        Options options;
        options.machine = {memory_gib << 30U, cores};
        fit_to_machine(&options, disks);
        return options.objects.body_memory_bytes >> 20U;
    };
    EXPECT_EQ(bodies_mib(0, 0, 12), 256U);
    EXPECT_EQ(bodies_mib(1, 32, 12), 256U);
    EXPECT_EQ(bodies_mib(256, 2, 1), 256U);
    EXPECT_EQ(bodies_mib(256, 2, 12), 1536U);
    EXPECT_EQ(bodies_mib(256, 32, 12), 4096U);
    EXPECT_EQ(bodies_mib(16, 32, 12), 2048U);
}

}  // namespace
}  // namespace hamster::node
