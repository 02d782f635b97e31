#include "admin/ops/locks.h"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <string_view>
#include <utility>

#include "base/dates.h"
#include "base/encoding.h"
#include "meta/schema/held_buckets.h"
#include "meta/schema/object_lock.h"

namespace hamster::admin {

using runtime::Task;
namespace json = boost::json;

namespace {

constexpr std::size_t kVersionsAtOnce = 1000;

Result<std::string> wanted_text(const json::object& object, std::string_view name) {
    const json::value* value = object.if_contains({name.data(), name.size()});
    if (value == nullptr || !value->is_string()) {
        return fail(Code::kInvalid, fmt::format("send a JSON object with \"{}\"", name));
    }
    return std::string(value->get_string().data(), value->get_string().size());
}

json::value time_text(std::uint64_t ms) {
    return ms == 0 ? json::value() : json::value(base::iso8601(ms));
}

// As S3 writes it.
std::string version_text(std::string_view bytes) {
    const auto id = base::VersionId::from_bytes(bytes);
    return id && !id->is_zero() ? id->hex() : "null";
}

std::string_view mode_text(const proto::Version& version) {
    if (!version.has_retention()) return "";
    return version.retention().mode() == proto::RETENTION_GOVERNANCE ? "GOVERNANCE" : "COMPLIANCE";
}

bool has_lock(const proto::Version& version) {
    return version.has_retention() || version.legal_hold() != proto::LEGAL_HOLD_NEVER;
}

json::object to_json(const meta::VersionEntry& entry, std::uint64_t lock_ms) {
    const proto::Version& version = entry.version;
    const bool is_held = version.legal_hold() != proto::LEGAL_HOLD_NEVER &&
                         version.legal_hold() != proto::LEGAL_HOLD_OFF;
    return {{"key", entry.key},
            {"version_id", version_text(version.version_id())},
            {"latest", entry.is_latest},
            {"size", version.size()},
            {"locked", meta::is_locked(version, lock_ms, false)},
            {"mode", mode_text(version)},
            {"retain_until", time_text(version.retention().until_ms())},
            {"retention_since", time_text(version.retention().since_ms())},
            {"legal_hold", is_held},
            {"legal_hold_since", time_text(version.held_since_ms())}};
}

Result<json::array> bypasses_of(const meta::View& view, const base::BucketId& bucket) {
    TRY_ASSIGN(const auto entries, view.bypasses(bucket));
    json::array out;
    for (const auto& [by, bypass] : entries) {
        TRY_ASSIGN(const auto user, view.user(by));
        TRY_ASSIGN(const auto role, view.entity_by_id(by.view()));
        const std::string other = role ? "role/" + role->name() : by.hex();
        const std::string name = by.is_zero() ? "root" : user ? user->name() : other;
        out.push_back(json::object{{"user", name},
                                   {"times", bypass.times()},
                                   {"first", time_text(bypass.first_ms())},
                                   {"last", time_text(bypass.last_ms())},
                                   {"last_key", bypass.last_key()},
                                   {"last_version_id", version_text(bypass.last_version())},
                                   {"last_action", bypass.is_deleted() ? "deleted the version"
                                                                       : "changed the retention"}});
    }
    return out;
}

struct Place {
    std::string key;
    std::optional<base::VersionId> version;
};
Result<Place> place_in(const json::object& body) {
    const json::value* after = body.if_contains("after");
    if (after == nullptr || after->is_null()) return Place{};
    if (const json::object* place = after->if_object()) {
        TRY_ASSIGN(std::string key, wanted_text(*place, "key"));
        TRY_ASSIGN(const std::string version, wanted_text(*place, "version"));
        if (const auto id = base::VersionId::from_hex(version)) return Place{std::move(key), id};
    }
    return fail(Code::kInvalid, R"("after" must be what another answer called "next")");
}

Result<base::BucketId> locked_bucket_in(const meta::View& view, const json::object& body) {
    TRY_ASSIGN(const std::string name, wanted_text(body, "bucket"));
    TRY_ASSIGN(const auto bucket, view.bucket(name));
    const auto id = bucket ? base::BucketId::from_bytes(bucket->bucket_id()) : std::nullopt;
    if (!id) return fail(Code::kNotFound, "there is no bucket " + name);
    if (!bucket->has_lock()) {
        return fail(Code::kPrecondition, "bucket " + name + " has no object lock");
    }
    return *id;
}

std::string_view source_text(const proto::Recovery& recovery) {
    if (recovery.source() == proto::Recovery::BACKUP) return "backup";
    return recovery.source() == proto::Recovery::CHECKPOINT ? "checkpoint" : "store";
}

// Also the rollbacks from before the bucket had object lock: they may have cost it just that.
Result<void> add_rollbacks(const meta::View& view, const base::BucketId& bucket,
                           json::object& answer) {
    TRY_ASSIGN(const proto::Recoveries recoveries, view.recoveries());
    TRY_ASSIGN(const proto::BucketCounters counters, view.counters(bucket));
    TRY_ASSIGN(const auto releases, view.releases(bucket));
    json::array rollbacks;
    for (const proto::Recovery& recovery : recoveries.all()) {
        const std::size_t index = rollbacks.size();
        std::uint64_t released_ms = 0;
        for (const proto::BucketRelease& release : releases) {
            if (release.first() <= index && index < release.end()) released_ms = release.at_ms();
        }
        rollbacks.push_back(json::object{{"time", time_text(recovery.at_ms())},
                                         {"to", time_text(recovery.state_ms())},
                                         {"node", recovery.node()},
                                         {"source", source_text(recovery)},
                                         {"holds", index >= counters.settled_recoveries()},
                                         {"released", time_text(released_ms)}});
    }
    answer["held"] = meta::is_held(counters, recoveries);
    answer["rollbacks"] = std::move(rollbacks);
    return {};
}

}  // namespace

Result<std::string> retention_report(const meta::View& view, const json::object& body) {
    TRY_ASSIGN(Place after, place_in(body));
    TRY_ASSIGN(const base::BucketId id, locked_bucket_in(view, body));
    meta::ListQuery query;
    query.after = std::move(after.key);
    query.limit = kVersionsAtOnce;
    TRY_ASSIGN(const auto page, view.list_versions(id, query, after.version));
    TRY_ASSIGN(const meta::View::Times times, view.times());
    json::object answer;
    json::array versions;
    for (const meta::VersionEntry& entry : page.entries) {
        if (has_lock(entry.version)) versions.push_back(to_json(entry, times.lock_ms));
    }
    answer["versions"] = std::move(versions);
    if (page.truncated) {
        const meta::VersionEntry& last = page.entries.back();
        answer["next"] = json::object{{"key", last.key}, {"version", meta::marker_of(last).hex()}};
    } else {
        TRY_ASSIGN(answer["bypasses"], bypasses_of(view, id));
        TRY(add_rollbacks(view, id, answer));
        answer["next"] = nullptr;
    }
    return json::serialize(answer);
}

Result<std::string> bucket_hold(const meta::View& view, const json::object& body) {
    TRY_ASSIGN(const base::BucketId id, locked_bucket_in(view, body));
    json::object answer;
    TRY(add_rollbacks(view, id, answer));
    return json::serialize(answer);
}

Task<Result<std::string>> release_bucket(meta::Group* group, json::object body) {
    const json::value* shown = body.if_contains("rollbacks");
    if (shown == nullptr || !shown->is_int64() ||
        !std::in_range<std::uint32_t>(shown->get_int64())) {
        co_return fail(Code::kInvalid, R"(send a JSON object with the number of "rollbacks")");
    }
    auto viewed = co_await group->view();
    CO_TRY(viewed);
    CO_TRY_ASSIGN(const base::BucketId id, locked_bucket_in(*viewed, body));
    proto::Command command;
    command.mutable_release_bucket()->set_bucket_id(std::string(id.view()));
    command.mutable_release_bucket()->set_recoveries(
        static_cast<std::uint32_t>(shown->get_int64()));
    auto proposed = co_await group->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kConflict, answer.detail());
    co_return std::string("{}");
}

Task<Result<std::string>> accept_time(meta::Group* group, json::object body) {
    CO_TRY_ASSIGN(const std::string text, wanted_text(body, "time"));
    const auto until_ms = base::parse_date(text);
    if (!until_ms) co_return fail(Code::kInvalid, R"("time" is like 2026-01-31T12:00:00Z)");
    proto::Command command;
    command.mutable_accept_time()->set_until_ms(*until_ms);
    auto proposed = co_await group->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kConflict, answer.detail());
    co_return std::string("{}");
}

}  // namespace hamster::admin
