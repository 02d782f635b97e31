#include "admin/control.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <utility>

#include "admin/ops/access.h"
#include "admin/ops/backup.h"
#include "admin/ops/encryption.h"
#include "admin/ops/layout.h"
#include "admin/ops/locks.h"
#include "admin/ops/losses.h"
#include "admin/ops/master_keys.h"
#include "admin/ops/members.h"
#include "admin/ops/rotation.h"
#include "admin/ops/settings.h"
#include "admin/ops/unsafe_objects.h"
#include "base/dates.h"
#include "base/encoding.h"
#include "base/node_names.h"
#include "reconcile/reconciler.h"

namespace hamster::admin {

using runtime::Task;
namespace json = boost::json;

namespace {

HttpAnswer json_answer(int status, std::string body) {
    HttpAnswer answer;
    answer.status = status;
    answer.content_type = "application/json";
    answer.body = std::move(body) + "\n";
    return answer;
}

int status_of(Code code) {
    switch (code) {
        case Code::kInvalid:
            return 400;
        case Code::kNotFound:
            return 404;
        case Code::kAlreadyExists:
        case Code::kPrecondition:
        case Code::kConflict:
        case Code::kDenied:
            return 409;
        case Code::kNoSpace:
            return 507;
        case Code::kUnavailable:
        case Code::kUnknownOutcome:
            return 503;
        default:
            return 500;
    }
}

HttpAnswer error_answer(const Error& error) {
    json::object body{{"error", std::string(base::to_string(error.code))},
                      {"message", base::with_node_names(error.context)}};
    return json_answer(status_of(error.code), json::serialize(body));
}

json::object contradictions_of(const Report& r) {
    json::value last;
    if (r.contradiction_ms > 0) last = base::iso8601(r.contradiction_ms);
    return {{"count", r.contradictions},
            {"recent", r.is_contradiction_recent},
            {"last", std::move(last)},
            {"detail", r.contradiction}};
}

json::object to_json(const Report& r) {
    json::value rescued_to;
    if (r.rescued_to_ms) rescued_to = base::iso8601(*r.rescued_to_ms);
    return {{"cluster_id", r.cluster_id},
            {"node_id", r.node_id},
            {"node", r.name},
            {"version", r.version},
            {"level", r.level},
            {"state", std::string(to_string(r.state))},
            {"ready", r.not_ready.empty()},
            {"not_ready", base::with_node_names(r.not_ready)},
            {"uptime_seconds", r.uptime_s},
            {"buckets", r.buckets},
            {"objects", r.objects},
            {"object_bytes", r.object_bytes},
            {"stored_bytes", r.stored_bytes},
            {"disk_bytes", r.disk_bytes},
            {"disk_free_bytes", r.disk_free_bytes},
            {"disk_total_bytes", r.disk_total_bytes},
            {"full", r.full},
            {"garbage_blobs", r.garbage_blobs},
            {"garbage_bytes", r.garbage_bytes},
            {"corrupt_slices", r.corrupt_slices},
            {"scrub_passes", r.scrub_passes},
            {"scrub_percent", r.scrub_percent},
            {"scrub_damaged_shards", r.scrub_damaged},
            {"repair_damaged_shards", r.damaged_shards},
            {"shards_beyond_repair", r.beyond_repair},
            {"contradictions", contradictions_of(r)},
            {"recovered_to", std::move(rescued_to)},
            {"time", base::iso8601(r.time_ms)},
            {"encrypts_all", r.encrypts_all},
            {"lock_seconds_behind", r.lock_seconds_behind},
            {"held_buckets",
             json::object{{"count", r.held_buckets},
                          {"first", json::array(r.held_names.begin(), r.held_names.end())}}},
            {"metadata_backup", backup_status(r.backup)},
            {"s3", r.s3_address},
            {"admin", r.admin_address}};
}

std::string to_json(const std::string& name, const KeyPair& pair) {
    return json::serialize(json::object{{"name", name},
                                        {"access_key_id", pair.access_key_id},
                                        {"secret_access_key", pair.secret_access_key}});
}

Result<json::object> object_in(const std::string& body) {
    boost::system::error_code error;
    const json::value parsed = json::parse(body, error);
    if (error || !parsed.is_object()) return fail(Code::kInvalid, "send a JSON object");
    return parsed.get_object();
}

// The one string a change takes.
Result<std::string> string_field(const std::string& body, std::string_view field) {
    TRY_ASSIGN(const json::object object, object_in(body));
    const json::value* value = object.if_contains({field.data(), field.size()});
    if (value == nullptr || !value->is_string()) {
        return fail(Code::kInvalid, "send a JSON object with \"" + std::string(field) + "\"");
    }
    const json::string& text = value->get_string();
    return std::string(text.data(), text.size());
}

Result<KeyLimits> key_limits_in(const std::string& body) {
    KeyLimits limits{string_field(body, "policy").value_or("")};
    const auto end = string_field(body, "expires");
    if (!end) return limits;
    limits.expires_ms = base::parse_date(*end).value_or(0);
    if (limits.expires_ms != 0) return limits;
    return fail(Code::kInvalid, "write the end as YYYY-MM-DD, or as YYYY-MM-DDThh:mm:ssZ");
}

constexpr std::string_view kChanges[] = {"/v1/users/create",
                                         "/v1/keys/create",
                                         "/v1/keys/create-limited",
                                         "/v1/keys/revoke",
                                         "/v1/scrub",
                                         "/v1/objects/unsafe",
                                         "/v1/losses",
                                         "/v1/losses/accept",
                                         "/v1/losses/put-back",
                                         kPiecePath,
                                         "/v1/metadata/backup",
                                         "/v1/metadata/backup/look",
                                         "/v1/metadata/backup/kept",
                                         "/v1/retention",
                                         "/v1/retention/hold",
                                         "/v1/retention/release",
                                         "/v1/time/accept",
                                         "/v1/encryption",
                                         "/v1/settings/set",
                                         "/v1/master-keys/create",
                                         "/v1/master-keys/rotate",
                                         "/v1/master-keys/disable",
                                         "/v1/master-keys/enable",
                                         "/v1/rotate-secret",
                                         "/v1/rotate-ca"};
constexpr std::string_view kReads[] = {"/v1/status", "/v1/master-keys", "/v1/rotation",
                                       "/v1/settings"};

}  // namespace

std::vector<std::string_view> control_reads() {
    std::vector<std::string_view> paths = access_reads();
    paths.insert(paths.end(), std::begin(kReads), std::end(kReads));
    return paths;
}

std::vector<std::string_view> control_changes() {
    std::vector<std::string_view> paths = access_changes();
    paths.insert(paths.end(), std::begin(kChanges), std::end(kChanges));
    paths.insert(paths.end(), std::begin(kClusterChanges), std::end(kClusterChanges));
    return paths;
}

Task<HttpAnswer> Control::handle(HttpRequest request) {
    const bool is_read = std::ranges::count(control_reads(), request.path) > 0;
    const bool is_change = std::ranges::count(control_changes(), request.path) > 0;
    if (!is_read && !is_change) {
        co_return error_answer({Code::kNotFound, "this node does not know " + request.path});
    }
    if (request.method != (is_read ? "GET" : "POST")) {
        HttpAnswer answer = json_answer(405, R"({"error":"method","message":"wrong method"})");
        answer.headers.emplace_back("Allow", is_read ? "GET" : "POST");
        co_return answer;
    }
    auto task = request.path.starts_with("/v1/losses")
                    ? perform_on_losses(backend_, std::move(request.path), std::move(request.body))
                    : perform(std::move(request));
    auto performed = co_await std::move(task);
    if (!performed) co_return error_answer(performed.error());
    co_return json_answer(200, std::move(*performed));
}

Task<Result<std::string>> Control::perform(HttpRequest request) {
    if (request.path == "/v1/status") {
        auto report = co_await backend_->report();
        CO_TRY_ASSIGN(const Report r, report);
        json::object answer = to_json(r);
        answer["cluster"] = co_await cluster_status(&backend_->cluster());
        co_return json::serialize(answer);
    }
    if (is_cluster_change(request.path)) {
        CO_TRY_ASSIGN(json::object body, object_in(request.body));
        auto changed = co_await change_cluster(&backend_->cluster(), request.path, std::move(body));
        co_return changed;
    }
    if (request.path == "/v1/scrub") {
        if (backend_->state() == State::kStarting) {
            co_return fail(Code::kUnavailable, "the node is starting");
        }
        co_return json::serialize(json::object{{"scrub_passes", backend_->scrub_now()}});
    }
    if (request.path.starts_with("/v1/metadata/backup")) {
        json::object body = object_in(request.body).value_or(json::object());
        auto answered = co_await perform_on_backup(backend_, request.path, std::move(body));
        co_return answered;
    }
    if (request.path.starts_with("/v1/retention") || request.path == "/v1/time/accept") {
        auto answered = co_await perform_on_locks(std::move(request));
        co_return answered;
    }
    if (request.path == "/v1/objects/unsafe") {
        CO_TRY_ASSIGN(json::object body, object_in(request.body));
        auto found =
            co_await unsafe_objects(&backend_->reconciler().risk_survey(), std::move(body));
        co_return found;
    }
    if (is_about_access(request.path)) {
        meta::Group* const group = &backend_->metadata();
        json::object body;
        if (request.method == "POST") {
            CO_TRY_ASSIGN(body, object_in(request.body));
        }
        auto answered =
            co_await perform_on_access(group, &backend_->pool(), backend_->identities().key_maker(),
                                       std::move(request.path), std::move(body));
        co_return answered;
    }
    if (request.path.starts_with("/v1/settings")) {
        meta::Group* const group = &backend_->metadata();
        const bool changes = request.path == "/v1/settings/set";
        json::object body;
        if (changes) {
            CO_TRY_ASSIGN(body, object_in(request.body));
        }
        auto task = changes ? change_setting(group, std::move(body)) : show_settings(group);
        auto answered = co_await std::move(task);
        co_return answered;
    }
    if (request.path == "/v1/encryption") {
        if (backend_->state() == State::kStarting) {
            co_return fail(Code::kUnavailable, "the node is starting");
        }
        CO_TRY_ASSIGN(json::object body, object_in(request.body));
        auto changed = co_await change_encryption(backend_, std::move(body));
        co_return changed;
    }
    if (request.path.starts_with("/v1/master-keys")) {
        auto answered = co_await perform_on_keys(std::move(request));
        co_return answered;
    }
    if (request.path == "/v1/rotation" || is_rotation(request.path)) {
        auto task = is_rotation(request.path)
                        ? begin_rotation(&backend_->cluster(), request.path)
                        : look_at_rotation(&backend_->cluster(), &backend_->metadata());
        auto answered = co_await std::move(task);
        co_return answered;
    }
    const std::string_view field = request.path == "/v1/keys/revoke" ? "access_key_id" : "name";
    CO_TRY_ASSIGN(std::string value, string_field(request.body, field));
    CO_TRY_ASSIGN(KeyLimits limits, key_limits_in(request.body));
    auto changed = co_await change(std::move(request.path), std::move(value), std::move(limits));
    co_return changed;
}

std::size_t Control::max_body_bytes(std::string_view path) const {
    return path == kPiecePath ? kMaxPieceBodyBytes : kMaxBodyBytes;
}

Task<Result<std::string>> Control::perform_on_locks(HttpRequest request) {
    CO_TRY_ASSIGN(json::object body, object_in(request.body));
    meta::Group* const group = &backend_->metadata();
    if (request.path == "/v1/retention" || request.path == "/v1/retention/hold") {
        const auto read = request.path == "/v1/retention" ? retention_report : bucket_hold;
        Reader reader = [read, &body](const meta::View& view) { return read(view, body); };
        auto answered = co_await read_apart(std::move(reader));
        co_return answered;
    }
    const auto change = request.path == "/v1/time/accept" ? accept_time : release_bucket;
    auto changed = co_await change(group, std::move(body));
    co_return changed;
}

Task<Result<std::string>> Control::perform_on_keys(HttpRequest request) {
    if (backend_->state() == State::kStarting) {
        co_return fail(Code::kUnavailable, "the node is starting");
    }
    if (request.path == "/v1/master-keys") {
        auto keys = co_await master_keys(backend_);
        co_return keys;
    }
    CO_TRY_ASSIGN(std::string name, string_field(request.body, "name"));
    CO_TRY_ASSIGN(const json::object body, object_in(request.body));
    auto changed = co_await change_master_key(backend_, std::move(request.path), std::move(name),
                                              is_true(body, "lost"));
    co_return changed;
}

Task<Result<std::string>> Control::read_apart(Reader reader) {
    auto viewed = co_await backend_->metadata().view();
    CO_TRY(viewed);
    auto work = [&reader, &viewed] { return reader(*viewed); };
    auto answer =
        co_await runtime::run_blocking(&backend_->pool(), work, runtime::WorkKind::kBackground);
    co_return answer;
}

Task<Result<std::string>> Control::change(std::string path, std::string name, KeyLimits limits) {
    Identities& identities = backend_->identities();
    if (path == "/v1/users/create" || path.starts_with("/v1/keys/create")) {
        auto task = path == "/v1/users/create" ? identities.create_user(name)
                                               : identities.create_key(name, std::move(limits));
        auto made = co_await std::move(task);
        CO_TRY_ASSIGN(const KeyPair pair, made);
        co_return to_json(name, pair);
    }
    auto done = co_await identities.revoke_key(std::move(name));
    CO_TRY(done);
    co_return std::string("{}");
}

}  // namespace hamster::admin
