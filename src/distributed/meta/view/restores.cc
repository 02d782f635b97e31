#include "meta/view/restores.h"

#include <algorithm>

#include "meta/schema/restore.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<std::optional<proto::Restore>> last_restore(const View& view, const BucketId& bucket) {
    TRY_ASSIGN(auto running,
               load<proto::Restore>(view.rows(), restore_row(RestorePhase::kRunning, bucket)));
    if (running) return running;
    return load<proto::Restore>(view.rows(), restore_row(RestorePhase::kEnded, bucket));
}

Result<std::vector<proto::Restore>> running_restores(const View& view) {
    const std::string all = restores_that_run();
    const auto read = [&all](std::string_view row,
                             std::string_view value) -> Result<proto::Restore> {
        proto::Restore restore;
        const bool is_whole =
            restore.ParseFromArray(value.data(), static_cast<int>(value.size())) &&
            row.substr(all.size()) == restore.bucket_id();
        if (!is_whole) return corrupt_view_row(row);
        return restore;
    };
    TRY_ASSIGN(auto restores, load_readable<proto::Restore>(view.rows(), all, after_prefix(all),
                                                            kMaxRunningRestores, read));
    std::ranges::sort(restores, {}, &proto::Restore::id);
    return restores;
}

}  // namespace hamster::meta
