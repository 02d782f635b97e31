#include "meta/view/named_versions.h"

#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<std::optional<proto::Version>> named_version(const View& view, const BucketId& bucket,
                                                    std::string_view key, const VersionId& name) {
    TRY_ASSIGN(auto version, view.version(bucket, key, name));
    if (name.is_zero() || (version && !version->has_origin())) return version;
    TRY_ASSIGN(const auto id, id_of_foreign(view, bucket, key, name));
    if (!id) return std::nullopt;
    return view.version(bucket, key, *id);
}

Result<std::optional<VersionId>> id_of_foreign(const View& view, const BucketId& bucket,
                                               std::string_view key, const VersionId& name) {
    const std::string row = origin_row(bucket, key, name);
    TRY_ASSIGN(const auto stored, view.rows().get(row));
    if (!stored) return std::nullopt;
    const auto id = VersionId::from_bytes(*stored);
    if (!id) return corrupt_view_row(row);
    return id;
}

}  // namespace hamster::meta
