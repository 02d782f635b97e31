#include "admin/ops/history.h"

#include <utility>

#include "admin/backend.h"

namespace hamster::admin {

HistoryCall::HistoryCall(Backend* node) : Call(node), histories(node->histories) {}

runtime::Task<Result<HistoryAnswer>> resolve_history(HistoryCall* node, ResolveRequest request) {
    if (request.action == "compare") node->waive_record();
    if (request.action != "look") {
        CO_TRY(node->histories->begin(std::move(request), node->caller()));
    }
    co_return node->histories->report();
}

}  // namespace hamster::admin
