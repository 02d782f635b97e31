#include "admin/ops/unsafe_objects.h"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <utility>

#include "admin/ops/layout.h"
#include "base/encoding.h"

namespace hamster::admin {

using reconcile::Risk;
using reconcile::VersionPlace;
using reconcile::VersionRisk;
using runtime::Task;
namespace json = boost::json;

namespace {

std::string_view text_of(Risk risk) {
    switch (risk) {
        case Risk::kSafe:
            return "safe";
        case Risk::kAtRisk:
            return "at-risk";
        case Risk::kUnavailable:
            return "unavailable";
        case Risk::kNoKey:
            return "no-key";
        case Risk::kLost:
            return "lost";
    }
    return "unknown";
}

json::object to_json(const VersionPlace& place) {
    return {{"bucket", place.bucket}, {"key", place.key}, {"version", place.version.hex()}};
}

// As S3 writes it.
std::string version_id_of(const VersionPlace& place) {
    return place.version.is_zero() ? "null" : place.version.hex();
}

std::optional<std::string> text_at(const json::object& object, std::string_view name) {
    const json::value* value = object.if_contains({name.data(), name.size()});
    if (value == nullptr || !value->is_string()) return std::nullopt;
    return std::string(value->get_string().data(), value->get_string().size());
}

Result<VersionPlace> version_place_in(const json::object& body) {
    const json::value* after = body.if_contains("after");
    if (after == nullptr || after->is_null()) return VersionPlace{};
    const json::object* place = after->if_object();
    if (place != nullptr) {
        auto bucket = text_at(*place, "bucket");
        auto key = text_at(*place, "key");
        const auto version = base::VersionId::from_hex(text_at(*place, "version").value_or(""));
        if (bucket && key && version) {
            return VersionPlace{std::move(*bucket), std::move(*key), *version};
        }
    }
    return fail(Code::kInvalid, R"("after" must be what another answer called "next")");
}

}  // namespace

Task<Result<std::string>> unsafe_objects(reconcile::RiskSurvey* survey, json::object body) {
    CO_TRY_ASSIGN(VersionPlace after, version_place_in(body));
    const bool wants_risky = is_true(body, "at_risk");
    const bool wants_lost = is_true(body, "lost");
    auto judged = co_await survey->next_page(std::move(after));
    CO_TRY(judged);
    json::array found;
    for (const VersionRisk& version : judged->unsafe) {
        if (!(version.risk == Risk::kAtRisk ? wants_risky : wants_lost)) continue;
        found.push_back(json::object{{"bucket", version.place.bucket},
                                     {"key", version.place.key},
                                     {"version_id", version_id_of(version.place)},
                                     {"latest", version.is_latest},
                                     {"size", version.size},
                                     {"state", text_of(version.risk)}});
        if (version.accepted_ms != 0) {
            found.back().get_object()["accepted"] = base::iso8601(version.accepted_ms);
        }
    }
    json::value next;
    if (judged->next) next = to_json(*judged->next);
    co_return json::serialize(
        json::object{{"objects", std::move(found)}, {"next", std::move(next)}});
}

}  // namespace hamster::admin
