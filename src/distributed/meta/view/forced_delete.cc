#include "meta/view/forced_delete.h"

#include <string>

#include "meta/schema/keyspace.h"

namespace hamster::meta {

std::optional<VersionId> name_removed_by(const proto::DeleteObject& command,
                                         proto::Versioning versioning) {
    if (command.has_version_id()) return VersionId::from_bytes(command.version_id());
    if (versioning == proto::VERSIONING_NEVER) return VersionId{};
    return std::nullopt;
}

Result<ForcedDelete> judge_forced_delete(const View& view, const BucketId& bucket,
                                         const std::string& key,
                                         const std::optional<proto::Version>& taken) {
    std::string taken_row;
    if (taken) {
        const VersionId id = VersionId::from_bytes(taken->version_id()).value_or(VersionId{});
        taken_row = version_row(bucket, key, id);
    }
    const std::string folder = key.ends_with('/') ? key : key + '/';
    ForcedDelete outcome = ForcedDelete::kFindsNothing;
    for (const std::string& prefix :
         {version_prefix(bucket, key), versions_of_bucket(bucket) + escape_prefix(folder)}) {
        const std::string end = after_prefix(prefix);
        const auto it = view.rows().iterate_below(end);
        for (it->seek(prefix); it->valid(); it->next()) {
            if (it->key() != taken_row) return ForcedDelete::kLeavesSome;
            outcome = ForcedDelete::kTakesAll;
        }
        TRY(it->status());
    }
    return outcome;
}

}  // namespace hamster::meta
