#include "admin/endpoints.h"

#include <fmt/format.h>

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

std::string_view to_string(State state) {
    switch (state) {
        case State::kStarting:
            return "starting";
        case State::kServing:
            return "serving";
        case State::kDraining:
            return "draining";
    }
    return "unknown";
}

Endpoints::Endpoints(Backend* backend)
    : backend_(backend), gauges_(std::make_shared<Gauges>(backend->metrics())) {}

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

Task<HttpAnswer> Endpoints::metrics() {
    auto report = co_await backend_->report();
    if (report) {  // otherwise the last values stay
        gauges_->uptime.set(as_gauge(report->uptime_s));
        gauges_->buckets.set(as_gauge(report->buckets));
        gauges_->objects.set(as_gauge(report->objects));
        gauges_->object_bytes.set(as_gauge(report->object_bytes));
        gauges_->stored_bytes.set(as_gauge(report->stored_bytes));
        gauges_->disk_bytes.set(as_gauge(report->disk_bytes));
        gauges_->disk_free.set(as_gauge(report->disk_free_bytes));
        gauges_->disk_total.set(as_gauge(report->disk_total_bytes));
        gauges_->full.set(report->full ? 1 : 0);
        gauges_->contradictions.set(as_gauge(report->contradictions));
        gauges_->lock_behind.set(as_gauge(report->lock_seconds_behind));
        gauges_->held.set(as_gauge(report->held_buckets));
        gauges_->backup_time.set(as_gauge(report->backup.newest().state_ms() / 1000));
        gauges_->backup_outdated.set(report->backup.rewritten().since_ms() != 0 ? 1 : 0);
        gauges_->certificate_end.set(as_gauge(report->certificate_ends_ms / 1000));
        gauges_->rotating.set(report->is_rotating ? 1 : 0);
    }
    const bool is_ready = backend_->state() == State::kServing && backend_->check_ready();
    gauges_->ready.set(is_ready ? 1 : 0);
    HttpAnswer answer;
    answer.content_type = "text/plain; version=0.0.4; charset=utf-8";
    answer.body = backend_->metrics().render();
    co_return answer;
}

// Would a restart help? A node whose log has failed answers 503, so that it is restarted or
// replaced. What other nodes do, and a full disk, are no ill health.
HttpAnswer Endpoints::health() {
    if (backend_->state() == State::kStarting) return text(200, "ok");
    const Result<void> checked = backend_->check_health();
    if (!checked) return text(503, "unhealthy: " + checked.error().context);
    return text(200, "ok");
}

// Should clients be sent here? A full node stays ready: it still reads and deletes, and deleting is
// how space comes back.
HttpAnswer Endpoints::ready() {
    const State state = backend_->state();
    if (state != State::kServing) return text(503, std::string(to_string(state)));
    const Result<void> healthy = backend_->check_health();
    if (!healthy) return text(503, "unhealthy: " + healthy.error().context);
    const Result<void> checked = backend_->check_ready();
    if (!checked) {
        return text(503, "not ready: " + base::with_node_names(checked.error().context));
    }
    return text(200, backend_->is_full() ? "ready, but full: writes answer 507" : "ready");
}

}  // namespace hamster::admin
