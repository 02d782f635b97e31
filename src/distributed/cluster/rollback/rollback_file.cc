#include "cluster/rollback/rollback_file.h"

#include <cstddef>
#include <string>

#include "base/file_checksum.h"
#include "base/log.h"

namespace hamster::cluster {

using runtime::Task;

namespace {

constexpr std::size_t kMaxRollbackFileBytes = 1U << 20U;  // 1,000 members take a tenth of it

}  // namespace

proto::Witnessed empty_rollback_file(const proto::Epoch& epoch) {
    proto::Witnessed nothing;
    if (!epoch.steps().empty()) nothing.set_epoch(epoch.steps().rbegin()->id());
    nothing.set_floor(epoch.floor_index());
    return nothing;
}

Task<proto::Witnessed> load_rollback_file(runtime::Disk* disk, proto::Epoch epoch) {
    proto::Witnessed nothing = empty_rollback_file(epoch);
    if (epoch.state() != proto::Epoch::TAKING_PART) co_return nothing;
    auto text =
        co_await runtime::read_file(disk, std::string(kRollbackFile), kMaxRollbackFileBytes);
    if (!text && text.error().code == Code::kNotFound) co_return nothing;
    const auto content = base::verify_and_strip_checksum(text.value_or(""));
    proto::Witnessed stored;
    if (!content || !stored.ParseFromString(*content)) {
        LOG_WARN("cluster", "{} is damaged, and is made anew. Check the disk", kRollbackFile);
        co_return nothing;
    }
    const bool holds = stored.epoch() == nothing.epoch() && stored.floor() == nothing.floor();
    co_return holds ? stored : nothing;
}

Task<Result<void>> store_rollback_file(runtime::Disk* disk, proto::Witnessed witnessed) {
    auto written = co_await runtime::write_file(disk, std::string(kRollbackFile),
                                                base::with_checksum(witnessed.SerializeAsString()));
    co_return written;
}

}  // namespace hamster::cluster
