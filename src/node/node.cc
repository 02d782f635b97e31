#include "node/node.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "admin/alarms/health_checks.h"
#include "admin/alarms/key_alarms.h"
#include "admin/alarms/key_watch.h"
#include "admin/control.h"
#include "admin/endpoints.h"
#include "admin/http_server.h"
#include "base/assert.h"
#include "base/log.h"
#include "cluster/trust/root_keys.h"
#include "meta/recovery/rebuild_store.h"
#include "meta/recovery/restore_older.h"
#include "meta/schema/held_buckets.h"
#include "node/aside.h"
#include "node/backup.h"
#include "node/front.h"
#include "node/reserve.h"
#include "node/saved_flags.h"
#include "node/self.h"
#include "objects/data_path.h"
#include "reconcile/reconciler.h"

namespace hamster::node {

using admin::State;
using runtime::Task;

namespace {

constexpr std::size_t kBucketsAtOnce = 1000;
constexpr std::size_t kHeldBucketsNamed = 100;
// So long the last contradiction in the metadata is an alarm.
constexpr std::uint64_t kContradictionAlarmMs = 24ULL * 60 * 60 * 1000;

void fill_in(const reconcile::Backlog& backlog, proto::Repair::Backlog* out) {
    out->set_blobs(backlog.blobs);
    out->set_bytes(backlog.bytes);
}

void fill_in(const reconcile::ReconcileReport& report, proto::Repair* out) {
    fill_in(report.missing, out->mutable_missing());
    fill_in(report.moving, out->mutable_moving());
    fill_in(report.damaged, out->mutable_damaged());
    if (report.extra.blobs > 0) fill_in(report.extra, out->mutable_extra());
    out->set_degraded_blobs(report.degraded_blobs);
    out->set_beyond_repair(report.beyond_repair);
    out->set_restored_blobs(report.restored_blobs);
    out->set_restored_bytes(report.restored_bytes);
    out->set_bytes_per_s(report.bytes_per_s);
    out->set_left_s(report.left_s);
    out->set_settled_slots(report.settled_slots);
    out->set_scrubbed_bytes(report.scrubbed_bytes);
    out->set_scrub_passes(report.scrub_passes);
    out->set_scrub_percent(report.scrub_percent);
    out->set_reencoded_blobs(report.reencoded_blobs);
    out->set_reencoded_bytes(report.reencoded_bytes);
}

admin::RootCredentials pairs_in(const Options& options) {
    admin::RootCredentials pairs{options.root};
    if (options.second_root) pairs.push_back(*options.second_root);
    return pairs;
}

// Not for a loop.
Result<void> count_objects(const meta::View& view, admin::Report* report) {
    TRY_ASSIGN(const proto::Recoveries recoveries, view.recoveries());
    for (std::string after;;) {
        TRY_ASSIGN(const auto buckets, view.buckets(std::nullopt, "", after, kBucketsAtOnce));
        report->buckets += buckets.size();
        for (const proto::Bucket& bucket : buckets) {
            const auto id = base::BucketId::from_bytes(bucket.bucket_id());
            if (!id) return fail(Code::kCorrupt, "a bucket row holds a malformed id");
            TRY_ASSIGN(const proto::BucketCounters counters, view.counters(*id));
            report->objects += counters.objects();
            report->object_bytes += counters.bytes();
            if (meta::is_held(counters, recoveries) &&
                ++report->held_buckets <= kHeldBucketsNamed) {
                report->held_names.push_back(bucket.name());
            }
        }
        if (buckets.size() < kBucketsAtOnce || buckets.back().name() <= after) return {};
        after = buckets.back().name();
    }
}

class NodeImpl final : public Node, public admin::Backend {
  public:
    NodeImpl(runtime::World* control, std::vector<runtime::World*> io, crypto::KeySource* keys,
             Options options)
        : control_(control),
          io_(std::move(io)),
          keys_(keys),
          options_(std::move(options)),
          root_(pairs_in(options_)) {
        started_ = control_->clock.now();
        metrics_
            .gauge("hamster_build_info", "Version of the binary",
                   {{"version", std::string(version())}})
            .set(1);
    }

    Task<Result<void>> start();
    Task<void> stop() override;
    Result<void> reload_tls() override;
    Result<void> set_root(admin::RootCredentials pairs) override;
    [[nodiscard]] const Identity& identity() const override { return identity_; }
    reconcile::Reconciler& reconciler() override { return *reconciler_; }
    keys::KeyRing& key_ring() override { return *ring_; }
    shards::Store& shards() override { return *shards_; }
    cluster::Cluster& cluster() override { return *cluster_; }
    meta::Replica& metadata() override { return *group_; }

    // admin::Backend
    [[nodiscard]] State state() const override { return state_; }
    Task<Result<admin::Report>> report() override;
    [[nodiscard]] Result<void> check_ready() override { return checks_->readiness(); }
    [[nodiscard]] Result<void> check_health() override {
        return checks_ ? checks_->health() : Result<void>{};  // a start that failed is being undone
    }
    [[nodiscard]] bool is_full() const override { return shards_->is_full(); }
    std::uint64_t scrub_now() override { return reconciler_->scrub_now(); }
    Result<void> begin_backup() override { return backup_->begin(); }
    Result<admin::BackupReport> look_at_backup() override { return backup_->look(); }
    admin::Identities& identities() override { return *identities_; }
    base::Metrics& metrics() override { return metrics_; }
    runtime::BlockingPool& pool() override { return control_->pool; }

  private:
    Task<Result<void>> open_metadata();
    Task<Result<void>> begin_epoch();
    [[nodiscard]] std::optional<std::uint64_t> recovered_to() const;
    Task<Result<void>> make_sure_it_has_credentials();
    Task<Result<void>> open_stores();
    Task<proto::Node> recall_self();
    Task<Result<void>> keep_told(proto::Node self, proto::Node before);
    Task<void> note_known(base::LogIndex index);
    Task<Result<void>> open_cluster();
    [[nodiscard]] std::vector<std::string> root_marks() const;
    void note_seeker_key();
    [[nodiscard]] proto::Health health();
    Task<bool> holds_level();
    Task<Result<void>> promise(proto::PromiseRequest asked);
    Task<Result<void>> promise_now(std::uint32_t level);
    Task<Result<void>> open_admin();
    void open_control();
    Task<Result<void>> open_fronts();
    Result<void> report_contradictions(admin::Report* report);

    runtime::World* control_;
    std::vector<runtime::World*> io_;
    crypto::KeySource* keys_;
    Options options_;
    admin::RootPairs root_;
    crypto::Key256 seeker_key_;  // of the first pair
    // Destroyed from the bottom up: whoever uses a part stands below it.
    base::Metrics metrics_;
    Identity identity_;
    proto::ToldSelf told_;  // as the file has it
    bool is_promising_ = false;
    runtime::Time started_;
    State state_ = State::kStarting;
    std::unique_ptr<Reserve> reserve_;
    std::unique_ptr<cluster::Secrets> secrets_;
    std::unique_ptr<cluster::Cluster> cluster_;
    std::unique_ptr<meta::Replica> group_;
    std::unique_ptr<admin::HealthChecks> checks_;
    std::unique_ptr<MetadataBackup> backup_;
    std::optional<std::uint64_t> rescued_to_;  // ms since 1970: meta/recovery/restore_older.h
    std::string damage_;  // of the metadata store: meta/recovery/rebuild_store.h
    std::unique_ptr<shards::Store> shards_;
    std::unique_ptr<admin::Identities> identities_;
    std::unique_ptr<keys::KeyRing> ring_;
    std::unique_ptr<admin::KeyAlarms> key_alarms_;
    std::unique_ptr<admin::KeyWatch> key_watch_;
    std::unique_ptr<objects::DataPath> data_path_;
    std::unique_ptr<reconcile::Reconciler> reconciler_;
    std::unique_ptr<runtime::TlsServer> tls_;
    std::unique_ptr<admin::Endpoints> endpoints_;
    std::unique_ptr<admin::Control> control_api_;
    std::unique_ptr<admin::HttpServer> admin_server_;
    std::unique_ptr<admin::HttpServer> control_server_;
    std::vector<std::unique_ptr<Front>> fronts_;
};

Task<Result<void>> NodeImpl::start() {
    auto claimed = co_await claim_data_dir(&control_->disk, options_.meta.level);
    CO_TRY_ASSIGN(identity_, claimed);
    auto admin = co_await open_admin();
    CO_TRY(admin);
    auto metadata = co_await open_metadata();
    CO_TRY(metadata);
    auto stores = co_await open_stores();
    CO_TRY(stores);
    auto clustered = co_await open_cluster();
    CO_TRY(clustered);
    open_control();
    auto fronts = co_await open_fronts();
    CO_TRY(fronts);
    checks_->start();
    reserve_->start([this] { return group_->driver().waits_for_space(); });
    state_ = State::kServing;
    co_return Result<void>{};
}

Task<Result<void>> NodeImpl::open_admin() {
    endpoints_ = std::make_unique<admin::Endpoints>(this);
    if (options_.admin_address.empty()) co_return Result<void>{};
    constexpr std::string_view kWhere = "the admin address (-admin) cannot be used";
    auto free = control_->network.check_free(options_.admin_address);
    if (!free) co_return fail(std::move(free).error(), kWhere);
    auto listener = control_->network.listen(options_.admin_address, nullptr);
    if (!listener) co_return fail(std::move(listener).error(), kWhere);
    admin_server_ = std::make_unique<admin::HttpServer>(control_, endpoints_.get());
    admin_server_->start(std::move(*listener));
    co_return Result<void>{};
}

// Serving goes on without it: only the verbs that ask the running node are lost.
void NodeImpl::open_control() {
    if (options_.control_address.empty()) return;
    auto listener = control_->network.listen(options_.control_address, nullptr);
    if (!listener) {
        LOG_ERROR("node", "status, user and key will not reach this node: {}",
                  listener.error().context);
        return;
    }
    control_api_ = std::make_unique<admin::Control>(this);
    control_server_ = std::make_unique<admin::HttpServer>(control_, control_api_.get());
    control_server_->start(std::move(*listener));
}

// A node that was founded before there were clusters becomes the first member of one.
Task<Result<void>> NodeImpl::make_sure_it_has_credentials() {
    auto loaded = co_await cluster::load_credentials(&control_->disk);
    if (loaded || loaded.error().code != Code::kNotFound || identity_.is_newcomer) {
        if (!loaded) co_return std::unexpected(std::move(loaded).error());
        co_return Result<void>{};
    }
    CO_TRY_ASSIGN(proto::Node self, describe_self(control_, options_, identity_.node, nullptr));
    auto group = co_await meta::open_group(control_, std::string(kMetaDir), options_.meta, nullptr,
                                           &metrics_);
    CO_TRY_ASSIGN(const std::unique_ptr<meta::Replica> alone, group);
    auto founded = co_await cluster::found_trust(control_, keys_, alone.get(), secrets_->ring(),
                                                 identity_.cluster, std::move(self));
    co_await alone->stop();
    co_return founded;
}

Task<Result<void>> NodeImpl::open_metadata() {
    if (options_.fit_to_disk) {
        CO_TRY_ASSIGN(const runtime::DiskSpace space, control_->disk.space());
        fit_to_disk(&options_, space.total_bytes);
    }
    reserve_ = std::make_unique<Reserve>(control_, options_.reserve_file_bytes,
                                         options_.meta.wal_file_bytes);
    co_await reserve_->make_room_to_start();
    options_.meta.make_room = [this] { return reserve_->make_room_for_log(); };
    auto secrets = co_await cluster::Secrets::load(&control_->disk, keys_);
    CO_TRY_ASSIGN(secrets_, secrets);
    auto acquaintances = co_await cluster::load_acquaintances(&control_->disk);
    CO_TRY(acquaintances);
    auto epoch =
        co_await prepare_epoch(&control_->disk, &identity_, acquaintances->nodes_size() > 1);
    CO_TRY(epoch);
    options_.meta.floor = {epoch->floor_index()};
    options_.meta.cluster = identity_.cluster;
    options_.meta.self = identity_.node;
    options_.meta.is_newcomer = identity_.is_newcomer;
    options_.meta.checkpoints.dir = kCheckpointsDir;
    auto known = co_await make_sure_it_has_credentials();
    CO_TRY(known);
    auto loaded = co_await cluster::load_credentials(&control_->disk);
    CO_TRY(loaded);
    cluster_ = std::make_unique<cluster::Cluster>(control_, keys_, secrets_.get(), identity_.node,
                                                  std::move(*loaded), std::move(*acquaintances),
                                                  std::move(*epoch));
    options_.meta.wire = cluster_->wire();
    auto group = co_await meta::open_group(control_, std::string(kMetaDir), options_.meta, nullptr,
                                           &metrics_);
    CO_TRY_ASSIGN(group_, group);
    if (group_->driver().is_alone()) {  // else the others have the rows
        damage_ = co_await meta::known_damage(&control_->disk, std::string(kMetaDir));
    }
    if (identity_.format < group_->level()) {  // a file from an older backup
        identity_.format = group_->level();
        auto noted = co_await note_format(&control_->disk, identity_);
        CO_TRY(noted);
    }
    auto begun = co_await begin_epoch();
    CO_TRY(begun);
    cluster_->attach(group_.get());
    if (!cluster_->has_secret() && group_->driver().is_alone()) {
        co_return fail(Code::kCorrupt,
                       "cluster.secret is not the secret that is in use: `hamster rotate-secret` "
                       "has replaced it. Restore the newest copy of the file");
    }
    checks_ = std::make_unique<admin::HealthChecks>(
        control_, group_.get(), [this] { return cluster_->mistaken(); },
        [this] { return key_alarms_->look(); });
    backup_ = std::make_unique<MetadataBackup>(control_, group_.get());
    co_return Result<void>{};
}

// The group has applied the verdict of a recovery, if there is one.
Task<Result<void>> NodeImpl::begin_epoch() {
    auto verdict = co_await meta::read_verdict(&control_->disk, std::string(kMetaDir));
    CO_TRY(verdict);
    if (!*verdict) co_return Result<void>{};
    auto begun =
        co_await cluster_->homecoming().begin_epoch({(*verdict)->id(), (*verdict)->at_ms()});
    CO_TRY(begun);
    auto forgotten = co_await meta::forget_verdict(&control_->disk, std::string(kMetaDir));
    co_return forgotten;
}

// As long as shards are kept because of it.
std::optional<std::uint64_t> NodeImpl::recovered_to() const {
    if (!options_.reconcile.keeps_unknown_shards) return std::nullopt;
    const auto recoveries = group_->here().recoveries();
    if (recoveries && !recoveries->all().empty()) return recoveries->all().rbegin()->state_ms();
    if (rescued_to_ || group_->last_stamp() == 0) return rescued_to_;  // it may have no rows yet
    return group_->last_stamp();
}

Task<Result<void>> NodeImpl::open_stores() {
    options_.shards.must_exist = true;
    auto shards =
        co_await shards::Store::open(control_, std::string(kShardsDir), options_.shards, &metrics_);
    CO_TRY_ASSIGN(shards_, shards);
    identities_ = std::make_unique<admin::Identities>(group_.get(), keys_, secrets_->ring());
    ring_ = std::make_unique<keys::KeyRing>(group_.get(), keys_, secrets_->ring(),
                                            options_.key_wrappers, control_);
    key_alarms_ =
        std::make_unique<admin::KeyAlarms>(control_, group_.get(), ring_.get(), &metrics_);
    key_watch_ = std::make_unique<admin::KeyWatch>(control_, group_.get(), ring_.get(),
                                                   key_alarms_.get(), &metrics_);
    key_watch_->start();
    options_.objects.keys = ring_.get();
    group_->watch_identities([this] { identities_->note_change(); });
    auto rescued = co_await meta::rescued_to(&control_->disk, std::string(kMetaDir));
    CO_TRY_ASSIGN(rescued_to_, rescued);
    options_.reconcile.keeps_unknown_shards =
        rescued_to_ || cluster_->homecoming().epoch().keeps_shards();
    options_.objects.self = identity_.node;
    options_.objects.founder = cluster_->founder();
    options_.objects.remote = cluster_->remote();
    data_path_ = std::make_unique<objects::DataPath>(control_, group_.get(), shards_.get(),
                                                     options_.objects, &metrics_);
    reconciler_ =
        std::make_unique<reconcile::Reconciler>(data_path_.get(), options_.reconcile, &metrics_);
    reconciler_->start();
    data_path_->start(reconciler_.get());
    cluster_->attach(&data_path_->server());
    co_return Result<void>{};
}

// What this node was told before this start.
Task<proto::Node> NodeImpl::recall_self() {
    told_ = co_await load_saved_flags(&control_->disk);
    const proto::Node* row = cluster_->self();
    // Without rows, what is known of this node is from when it joined.
    const bool has_rows = group_->here().nodes().has_value();
    const base::LogIndex known = has_rows ? group_->driver().applied() : base::LogIndex{};
    proto::Node self = recall(row, known, told_);
    // The cluster refuses a name that another member has: it would refuse the address with it.
    const proto::Node* namesake = cluster_->roster().find_by_name(self.name());
    if (row != nullptr && namesake != nullptr && namesake != row) self.set_name(row->name());
    co_return self;
}

// A disk without space must not keep a node from starting that is told nothing new.
Task<Result<void>> NodeImpl::keep_told(proto::Node self, proto::Node before) {
    const bool is_new = !say_the_same(self, before);
    if (!is_new && say_the_same(self, told_.node())) co_return Result<void>{};
    proto::ToldSelf next = tell_anew(told_, self);
    auto stored = co_await store_saved_flags(&control_->disk, next);
    if (stored) {
        told_ = std::move(next);
    } else if (is_new) {
        co_return fail(std::move(stored).error(),
                       "what -node, -listen, -zone and -capacity say cannot be kept");
    }
    co_return Result<void>{};
}

// When it cannot be written down, the keeper says it again soon.
Task<void> NodeImpl::note_known(base::LogIndex index) {
    if (!told_.has_node() || told_.known_index() != 0 || index.value == 0) co_return;
    proto::ToldSelf next = told_;
    next.set_known_index(index.value);
    auto stored = co_await store_saved_flags(&control_->disk, next);
    if (stored) told_ = std::move(next);
}

Task<Result<void>> NodeImpl::open_cluster() {
    const proto::Node before = co_await recall_self();
    CO_TRY_ASSIGN(proto::Node self, describe_self(control_, options_, identity_.node, &before));
    options_.name = self.name();
    constexpr std::string_view kWhere = "the cluster address (-listen) cannot be used";
    auto free = control_->network.check_free(self.address());
    if (!free) co_return fail(std::move(free).error(), kWhere);
    auto kept = co_await keep_told(self, before);
    CO_TRY(kept);
    cluster::Host host;
    host.health = [this] { return health(); };
    host.promise = [this](proto::PromiseRequest asked) { return promise(std::move(asked)); };
    host.holds_level = [this] { return holds_level(); };
    host.on_known = [this](base::LogIndex index) { return note_known(index); };
    host.on_superseded = options_.on_superseded;
    host.level = options_.meta.level;
    host.root_marks = [this] { return root_marks(); };
    note_seeker_key();
    host.seeker_mark = [this](const base::ClusterId& cluster, const base::NodeId& sought) {
        return cluster::seeker_mark(seeker_key_, cluster, sought);
    };
    host.compare_keys = [this](std::vector<cluster::NodeKeys> nodes) {
        return key_alarms_->compare(std::move(nodes));
    };
    host.on_key_difference = [this](std::string text) { key_alarms_->hear(std::move(text)); };
    auto opened = cluster_->open(std::move(self), std::move(host));
    if (!opened) co_return fail(std::move(opened).error(), kWhere);
    cluster_->keeper().on_removed(options_.on_removed);
    // A lone node encrypts from its first request on.
    if (ring_->wrapper() != nullptr && cluster_->roster().nodes().size() <= 1) {
        key_alarms_->compare({{options_.name, true, ring_->wrapper()->name()}});
    }
    co_return Result<void>{};
}

std::vector<std::string> NodeImpl::root_marks() const {
    std::vector<cluster::RootPair> pairs;
    for (const admin::RootCredential& pair : *root_.all()) {
        pairs.push_back({pair.access_key_id, pair.secret_access_key});
    }
    std::vector<std::string> marks;
    // It shows none then: it may be behind, and who has joined since never knew its secret.
    if (!secrets_->is_settled()) marks.emplace_back();
    for (const crypto::Key256& secret : secrets_->ring()->all()) {
        marks.push_back(cluster::root_mark(secret, pairs));
    }
    return marks;
}

void NodeImpl::note_seeker_key() {
    const admin::RootCredential first = root_.all()->front();
    seeker_key_ =
        cluster::seeker_key(first.access_key_id, first.secret_access_key, options_.seeker_rounds);
}

// It takes some dozen milliseconds to find the key that strangers are shown a mark of.
Result<void> NodeImpl::set_root(admin::RootCredentials pairs) {
    TRY(admin::check_root_credentials(pairs));
    root_.set(std::move(pairs));
    note_seeker_key();
    return {};
}

proto::Health NodeImpl::health() {
    proto::Health health;
    health.set_ready_for(cluster_->rotation().ready_for());
    health.set_version(options_.release);
    health.set_applied(group_->driver().applied().value);
    health.set_full(shards_->is_full());
    health.set_refusal(data_path_->health().refusal());
    if (group_->driver().waits_for_space()) health.set_trouble("no space for the metadata's log");
    if (group_->is_in_doubt()) {
        health.set_trouble(std::string(group_->reason_for_doubt()));
        health.set_wants_state(true);
    }
    if (const auto& failure = group_->driver().failure()) health.set_trouble(failure->context);
    health.set_key_alarm(key_watch_->alarm());
    key_alarms_->fill_in(&health);
    if (const auto space = control_->disk.space()) {
        health.set_disk_free_bytes(space->free_bytes);
        health.set_disk_total_bytes(space->total_bytes);
    }
    const auto up = control_->clock.now() - started_;
    health.set_uptime_s(static_cast<std::uint64_t>(up.count()) / 1'000'000);
    health.set_corrupt_slices(shards_->stats().corrupt_slices);
    fill_in(reconciler_->report(), health.mutable_repair());
    return health;
}

Task<bool> NodeImpl::holds_level() {
    auto held = co_await runtime::read_file(&control_->disk, std::string(kHoldFile), 1);
    co_return held || held.error().code != Code::kNotFound;
}

// Releases that do not know the level refuse the directory from here on.
Task<Result<void>> NodeImpl::promise(proto::PromiseRequest asked) {
    if (asked.level() > options_.meta.level) {
        co_return fail(Code::kPrecondition, fmt::format("it needs release {}", asked.release()));
    }
    if (asked.level() <= identity_.format) co_return Result<void>{};
    if (is_promising_) co_return fail(Code::kUnavailable, "it is promising already");
    is_promising_ = true;
    auto promised = co_await promise_now(asked.level());
    is_promising_ = false;
    co_return promised;
}

Task<Result<void>> NodeImpl::promise_now(std::uint32_t level) {
    const bool is_held = co_await holds_level();
    if (is_held) co_return fail(Code::kPrecondition, "its operator holds the level");
    Identity next = identity_;
    next.format = level;
    auto noted = co_await note_format(&control_->disk, next);
    CO_TRY(noted);
    identity_.format = next.format;
    co_return Result<void>{};
}

Task<Result<void>> NodeImpl::open_fronts() {
    if (!options_.tls_cert.empty() || !options_.tls_key.empty()) {
        auto tls = control_->network.load_tls(options_.tls_cert, options_.tls_key);
        if (!tls) co_return fail(std::move(tls).error(), "TLS (-tls-cert, -tls-key)");
        tls_ = std::move(*tls);
    }
    HAMSTER_ASSERT(!io_.empty());
    if (options_.s3_address.empty()) co_return Result<void>{};
    constexpr std::string_view kWhere = "the S3 address (-s3) cannot be used";
    auto free = control_->network.check_free(options_.s3_address);
    if (!free) co_return fail(std::move(free).error(), kWhere);
    s3::ServerOptions server;
    server.max_connections = options_.max_connections;
    for (runtime::World* world : io_) {
        auto front = std::make_unique<Front>(world, data_path_.get(), &options_.s3, &metrics_,
                                             ring_.get(), checks_.get(), &root_, group_.get(),
                                             identities_.get(), options_.fetch, server);
        auto opened = co_await front->open(options_.s3_address, tls_.get());
        fronts_.push_back(std::move(front));
        if (!opened) co_return fail(std::move(opened).error(), kWhere);
    }
    // All of them listen: only now does any of them accept.
    for (const auto& front : fronts_) co_await front->serve();
    co_return Result<void>{};
}

Task<void> NodeImpl::stop() {
    state_ = State::kDraining;
    if (checks_) checks_->end();
    std::vector<Task<bool>> drains;
    drains.reserve(fronts_.size());
    for (const auto& front : fronts_) drains.push_back(front->drain(options_.drain));
    auto drained = co_await runtime::when_all(std::move(drains));
    (void)drained;
    if (control_server_) co_await control_server_->stop();
    if (group_) group_->end_waiting();
    if (checks_) co_await checks_->stop();
    if (cluster_) co_await cluster_->stop();
    if (data_path_) co_await data_path_->stop();  // and the reconciler
    if (key_watch_) co_await key_watch_->stop();
    if (shards_) co_await shards_->stop();
    if (group_) co_await group_->stop();
    if (backup_) co_await backup_->stop();
    if (reserve_) co_await reserve_->stop();
    // Last, so that /readyz says "draining" until the end.
    if (admin_server_) co_await admin_server_->stop();
}

Result<void> NodeImpl::reload_tls() {
    if (!tls_) return {};
    return tls_->reload();
}

Result<void> NodeImpl::report_contradictions(admin::Report* report) {
    TRY_ASSIGN(auto met, group_->here().contradictions());
    report->contradictions = met.count;
    report->contradiction_ms = met.last.stamp_ms();
    report->contradiction = met.last.detail();
    report->is_contradiction_recent =
        met.count > 0 && group_->stamp_now() < met.last.stamp_ms() + kContradictionAlarmMs;
    return {};
}

Task<Result<admin::Report>> NodeImpl::report() {
    if (state_ == State::kStarting) co_return fail(Code::kUnavailable, "the node is starting");
    admin::Report report;
    report.cluster_id = identity_.cluster.hex();
    report.node_id = identity_.node.hex();
    report.name = options_.name;
    report.version = std::string(version());
    report.level = group_->level();
    report.state = state_;
    if (const auto ready = checks_->readiness(); !ready) {
        report.not_ready = ready.error().context;
    }
    report.uptime_s =
        static_cast<std::uint64_t>((control_->clock.now() - started_).count()) / 1'000'000;
    const shards::Stats stats = shards_->stats();
    report.stored_bytes = stats.live_bytes;
    report.disk_bytes = stats.disk_bytes;
    report.corrupt_slices = stats.corrupt_slices;
    const reconcile::ReconcileReport reconciled = reconciler_->report();
    report.scrub_passes = reconciled.scrub_passes;
    report.scrub_percent = reconciled.scrub_percent;
    report.scrub_damaged = reconciled.scrub_damaged;
    report.damaged_shards = reconciled.damaged.blobs;
    report.beyond_repair = reconciled.beyond_repair;
    CO_TRY_ASSIGN(const runtime::DiskSpace space, control_->disk.space());
    report.disk_free_bytes = space.free_bytes;
    report.disk_total_bytes = space.total_bytes;
    report.full = shards_->is_full();
    report.garbage_blobs =
        static_cast<std::uint64_t>(metrics_.gauge("hamster_garbage_blobs", "").value());
    report.garbage_bytes =
        static_cast<std::uint64_t>(metrics_.gauge("hamster_garbage_bytes", "").value());
    report.rescued_to_ms = recovered_to();
    report.s3_address = options_.s3_address;
    report.admin_address = options_.admin_address;
    report.certificate_ends_ms = cluster_->certificate_ends_ms();
    report.is_rotating = group_->here().rotation().value_or(std::nullopt).has_value();
    const std::uint64_t steady_ms = group_->steady_now();
    report.time_ms = group_->clocks_now();
    report.encrypts_all = ring_->encrypts_all(group_->here()).value_or(false);
    if (const auto times = group_->here().times(); times && times->lock_ms > 0) {
        const std::uint64_t counted_ms = std::max(times->lock_ms, steady_ms);
        report.lock_seconds_behind = (report.time_ms - std::min(counted_ms, report.time_ms)) / 1000;
    }
    report.backup = group_->here().backup_state().value_or(proto::BackupState());
    // What is here: also while nobody leads. Not in the background: a scrape has a deadline.
    auto work = [view = group_->here(), &report] { return count_objects(view, &report); };
    auto counted = co_await runtime::run_blocking(&control_->pool, std::move(work),
                                                  runtime::WorkKind::kComputes);
    auto met = report_contradictions(&report);
    // Who asks because something is wrong gets the rest.
    if (!counted || !met || !damage_.empty()) {
        report.is_contradiction_recent = true;
        report.contradictions = 0;
        report.contradiction = !counted ? counted.error().context
                               : !met   ? met.error().context
                                        : "a part of the metadata store is damaged: " + damage_;
    }
    co_return report;
}

}  // namespace

Task<Result<std::unique_ptr<Node>>> Node::open(runtime::World* control,
                                               std::vector<runtime::World*> io,
                                               crypto::KeySource* keys, Options options) {
    CO_TRY(admin::check_root_credentials(pairs_in(options)));
    auto node = std::make_unique<NodeImpl>(control, std::move(io), keys, std::move(options));
    auto started = co_await node->start();
    if (!started) {
        co_await node->stop();
        if (started.error().code == Code::kNoSpace) {
            co_return fail(
                Code::kNoSpace,
                fmt::format("the disk is full, and the node cannot start ({}). Free 1 MiB "
                            "or more on it, but delete nothing in the data directory",
                            started.error().context));
        }
        co_return std::unexpected(std::move(started).error());
    }
    co_return std::unique_ptr<Node>(std::move(node));
}

}  // namespace hamster::node
