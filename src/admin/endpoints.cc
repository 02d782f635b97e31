#include "admin/endpoints.h"

#include <fmt/format.h>

#include "admin/ops/status.h"
#include "base/node_names.h"

namespace hamster::admin {

using runtime::Task;

struct Endpoints::Gauges {
    explicit Gauges(base::Metrics& m)
        : uptime(m.gauge("hamster_uptime_seconds", "Seconds since the node started")),
          buckets(m.gauge("hamster_buckets", "Buckets")),
          objects(m.gauge("hamster_objects", "Current objects")),
          object_bytes(m.gauge("hamster_object_bytes", "Bytes of all versions and parts")),
          stored_bytes(m.gauge("hamster_store_live_bytes", "Live bytes of the shard store")),
          disk_bytes(m.gauge("hamster_store_disk_bytes", "Bytes its segments occupy")),
          disk_free(m.gauge("hamster_disk_free_bytes", "Free bytes of the data directory's disk")),
          disk_total(m.gauge("hamster_disk_total_bytes", "Size of the data directory's disk")),
          full(m.gauge("hamster_store_full", "1 while writes are refused for lack of space")),
          contradictions(m.gauge("hamster_meta_contradictions",
                                 "Changes refused so far because metadata rows do not fit")),
          lock_behind(m.gauge("hamster_lock_time_behind_seconds",
                              "Time that the clocks leapt over, and that locks do not count")),
          held(m.gauge("hamster_held_buckets",
                       "Buckets with object lock that wait for `hamster retention release`")),
          backup_time(m.gauge("hamster_metadata_backup_seconds",
                              "Time of the newest backup of the metadata, in seconds since 1970; "
                              "0: none is known")),
          backup_outdated(m.gauge("hamster_metadata_backup_outdated",
                                  "1 if objects were stored anew since that backup")),
          certificate_end(m.gauge("hamster_certificate_end_seconds",
                                  "When the certificate ends that this node shows to the others, "
                                  "in seconds since 1970; it is renewed long before")),
          rotating(m.gauge("hamster_rotating",
                           "1 while the cluster secret or the CA is being replaced")),
          ready(m.gauge("hamster_ready", "1 while clients get answers here, as /readyz says")) {}
    base::Gauge& uptime;
    base::Gauge& buckets;
    base::Gauge& objects;
    base::Gauge& object_bytes;
    base::Gauge& stored_bytes;
    base::Gauge& disk_bytes;
    base::Gauge& disk_free;
    base::Gauge& disk_total;
    base::Gauge& full;
    base::Gauge& contradictions;
    base::Gauge& lock_behind;
    base::Gauge& held;
    base::Gauge& backup_time;
    base::Gauge& backup_outdated;
    base::Gauge& certificate_end;
    base::Gauge& rotating;
    base::Gauge& ready;
};

namespace {

HttpAnswer text(int status, std::string body) {
    HttpAnswer answer;
    answer.status = status;
    answer.body = std::move(body) + "\n";
    return answer;
}

std::int64_t as_gauge(std::uint64_t value) { return static_cast<std::int64_t>(value); }

}  // namespace

Endpoints::Endpoints(Backend* node)
    : node_(node), gauges_(std::make_shared<Gauges>(*node->metrics)) {}

Task<HttpAnswer> Endpoints::handle(HttpRequest request) {
    const bool is_known =
        request.path == "/metrics" || request.path == "/healthz" || request.path == "/readyz";
    if (!is_known) co_return text(404, "there are /metrics, /healthz and /readyz");
    if (request.method != "GET" && request.method != "HEAD") {
        HttpAnswer answer = text(405, "GET only");
        answer.headers.emplace_back("Allow", "GET, HEAD");
        co_return answer;
    }
    if (request.path == "/metrics") co_return co_await metrics();
    if (request.path == "/healthz") co_return health();
    co_return ready();
}

// After an error the last values stay.
Task<void> Endpoints::update_gauges() {
    const auto status = co_await node_status(node_);
    if (!status) co_return;
    gauges_->uptime.set(as_gauge(status->uptime_seconds));
    gauges_->buckets.set(as_gauge(status->buckets));
    gauges_->objects.set(as_gauge(status->objects));
    gauges_->object_bytes.set(as_gauge(status->object_bytes));
    gauges_->stored_bytes.set(as_gauge(status->stored_bytes));
    gauges_->disk_bytes.set(as_gauge(status->disk_bytes));
    gauges_->disk_free.set(as_gauge(status->disk_free_bytes));
    gauges_->disk_total.set(as_gauge(status->disk_total_bytes));
    gauges_->full.set(status->full ? 1 : 0);
    gauges_->contradictions.set(as_gauge(status->contradictions.count));
    gauges_->lock_behind.set(as_gauge(status->lock_seconds_behind));
    gauges_->held.set(as_gauge(status->held_buckets.count));
    const meta::View view = node_->metadata->here();
    const proto::BackupState backup = view.backup_state().value_or(proto::BackupState());
    gauges_->backup_time.set(as_gauge(backup.newest().state_ms() / 1000));
    gauges_->backup_outdated.set(backup.rewritten().since_ms() != 0 ? 1 : 0);
    gauges_->certificate_end.set(as_gauge(node_->cluster->certificate_ends_ms() / 1000));
    gauges_->rotating.set(view.rotation().value_or(std::nullopt).has_value() ? 1 : 0);
}

Task<HttpAnswer> Endpoints::metrics() {
    if (node_->has_started()) co_await update_gauges();
    const bool is_ready = node_->state == State::kServing && node_->checks->readiness();
    gauges_->ready.set(is_ready ? 1 : 0);
    HttpAnswer answer;
    answer.content_type = "text/plain; version=0.0.4; charset=utf-8";
    answer.body = node_->metrics->render();
    co_return answer;
}

// Would a restart help? A node whose log has failed answers 503, so that it is restarted or
// replaced. What other nodes do, and a full disk, are no ill health.
HttpAnswer Endpoints::health() {
    if (!node_->has_started()) return text(200, "ok");
    const Result<void> checked = node_->checks->health();
    if (!checked) return text(503, "unhealthy: " + checked.error().context);
    return text(200, "ok");
}

// Should clients be sent here? A full node stays ready: it still reads and deletes, and deleting is
// how space comes back.
HttpAnswer Endpoints::ready() {
    const State state = node_->state;
    if (state != State::kServing) return text(503, std::string(to_string(state)));
    const Result<void> healthy = node_->checks->health();
    if (!healthy) return text(503, "unhealthy: " + healthy.error().context);
    const Result<void> checked = node_->checks->readiness();
    if (!checked) {
        return text(503, "not ready: " + base::with_node_names(checked.error().context));
    }
    return text(200, node_->shards->is_full() ? "ready, but full: writes answer 507" : "ready");
}

}  // namespace hamster::admin
