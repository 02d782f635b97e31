#include "admin/ops/unsafe_objects.h"

#include <utility>

#include "admin/declare.h"
#include "base/encoding.h"
#include "reconcile/losses/risk_survey.h"
#include "reconcile/reconciler.h"

namespace hamster::admin {

using runtime::Task;

namespace {

using reconcile::Risk;

OpenEnum<ObjectState> state_at_risk(Risk risk) {
    switch (risk) {
        case Risk::kSafe:
            return OpenEnum<ObjectState>::named("safe");  // such a version is not listed
        case Risk::kAtRisk:
            return ObjectState::kAtRisk;
        case Risk::kUnavailable:
            return ObjectState::kUnavailable;
        case Risk::kNoKey:
            return ObjectState::kNoKey;
        case Risk::kLost:
            return ObjectState::kLost;
    }
    return OpenEnum<ObjectState>::named("unknown");
}

// Returns an empty text if the version has gone since the survey, or its row cannot be read.
std::string date_of_lost_version(const meta::View& view, const reconcile::VersionPlace& place) {
    const auto bucket = view.bucket(place.bucket);
    if (!bucket || !*bucket) return {};
    const auto id = base::BucketId::from_bytes((*bucket)->bucket_id());
    const auto version = view.version(id.value_or(base::BucketId{}), place.key, place.version);
    return version && *version ? base::iso8601((*version)->modified_ms()) : "";
}

}  // namespace

Task<Result<UnsafePage>> list_unsafe_objects(RepairCall* node, UnsafeRequest request) {
    reconcile::VersionPlace after{};
    if (request.after) {
        const auto version = base::VersionId::from_hex(request.after->version);
        if (!version) co_return fail(Code::kInvalid, std::string(kBadCursor));
        after = {request.after->bucket, request.after->key, *version};
    }
    CO_TRY_ASSIGN(auto judged,
                  co_await node->reconciler->risk_survey().next_page(std::move(after)));
    UnsafePage page;
    // `place` is the bucket, key and id of a version. `origin_version` is the id that an imported
    // or replicated one had in the other store.
    for (const auto& version : judged.unsafe) {
        if (!(version.risk == Risk::kAtRisk ? request.at_risk : request.lost)) continue;
        page.objects.push_back(
            {.bucket = version.place.bucket,
             .key = version.place.key,
             .version_id = version.origin_version.empty()
                               ? version_id_text(version.place.version.view())
                               : version.origin_version,
             .latest = version.is_latest,
             .size = version.size,
             .state = state_at_risk(version.risk),
             .accepted = time_if_set(
                 node->metadata->local_view().display_date_of_stamp(version.accepted_ms))});
        if (version.risk != Risk::kLost) continue;
        page.objects.back().modified =
            date_of_lost_version(node->metadata->local_view(), version.place);
    }
    if (const auto& next = judged.next) {
        page.next = ObjectCursor{next->bucket, next->key, next->version.hex()};
    }
    co_return page;
}

std::vector<Operation> unsafe_objects_operations() {
    return {
        declare_operation("ListUnsafeObjects", "POST /v1/objects/unsafe", kReads,
                          list_unsafe_objects, "List objects that are at risk or lost"),
    };
}

}  // namespace hamster::admin
