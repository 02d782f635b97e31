#include "meta/recovery/lost_store.h"

#include <utility>

#include "base/log.h"
#include "meta/recovery/checkpoints.h"
#include "meta/recovery/starting_points.h"
#include "raft/lost_log.h"

namespace hamster::meta {

using runtime::Task;

Task<Result<bool>> replace_lost_store(runtime::World* control, std::string dir,
                                      GroupOptions options, base::Metrics* metrics) {
    auto has_log = co_await raft::has_log_files(&control->disk, dir);  // opening would make one
    if (!has_log || !*has_log) co_return has_log;
    const std::vector<StartingPoint> origins = co_await spare_starting_points(control, options);
    const wal::Options wal_options{.file_bytes = options.wal_file_bytes};
    for (const StartingPoint& origin : origins) {
        std::optional<raft::Tail> base;
        if (origin.at.index.value > 0) base = origin.at;
        auto log = co_await raft::Log::open(control, dir, wal_options, metrics, base);
        if (!log && log.error().code == Code::kCorrupt) co_return false;
        CO_TRY(log);
        const bool lacks_end = origin.at.index > (*log)->last_index();
        bool goes_on = (*log)->first_index().value == 1;
        if (base) goes_on = co_await goes_on_from(log->get(), *base);
        co_await (*log)->stop();
        if (lacks_end) co_return false;
        if (!goes_on) continue;
        auto name = co_await make_store(control, dir, options, origin);
        CO_TRY(name);
        const StoreDir place{*name, false};
        auto used = co_await use_store(&control->disk, dir, place);
        CO_TRY(used);
        LOG_WARN("meta", "the metadata store is made anew from the log{}: nothing is lost",
                 base ? " and " + origin.path : "");
        co_return true;
    }
    co_return false;
}

}  // namespace hamster::meta
