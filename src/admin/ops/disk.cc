#include "admin/ops/disk.h"

#include "disks/watch.h"

namespace hamster::admin {

runtime::Task<Result<AcceptedDisk>> accept_disk(DiskCall* node, Nothing /*request*/) {
    AcceptedDisk answer{node->facts.name, node->disk_watch->reason()};
    auto accepted = co_await node->disk_watch->accept();
    CO_TRY(accepted);
    co_return answer;
}

}  // namespace hamster::admin
