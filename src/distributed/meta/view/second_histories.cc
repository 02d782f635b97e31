#include "meta/view/second_histories.h"

#include "meta/schema/keyspace.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<std::vector<proto::SecondHistory>> second_histories(const View& view) {
    TRY_ASSIGN(const auto row, load<proto::SecondHistories>(view.rows(), system_row("histories")));
    std::vector<proto::SecondHistory> found;
    if (!row) return found;
    for (const proto::SecondHistory& one : row->all()) {
        TRY_ASSIGN(const auto node,
                   view.node(NodeId::from_bytes(one.node_id()).value_or(NodeId{})));
        if (node) found.push_back(one);
    }
    return found;
}

}  // namespace hamster::meta
