#include "admin/ops/disk.h"

#include "admin/disk_control.h"

namespace hamster::admin {

runtime::Task<Result<AcceptedDisk>> accept_disk(DiskCall* node, Nothing /*request*/) {
    AcceptedDisk answer{node->facts.name, node->disks->sums().degraded};
    auto accepted = co_await node->disks->accept(base::first_disk_of(node->facts.node));
    CO_TRY(accepted);
    co_return answer;
}

}  // namespace hamster::admin
