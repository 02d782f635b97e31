// Copies of a store (docs/adr/0069): what the status says of them, and the operation by which the
// operator says that this store is the real one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/ops/status.h"

namespace hamster::admin {

// `status`: all the rest of it. Nullopt: the node is an original.
std::optional<CopyStatus> copy_status(const Backend& node, const NodeStatus& status);
Result<std::vector<SecondSender>> second_senders(const meta::View& view, std::uint64_t now_ms);

struct ConfirmedMove {
    bool was_copy = false;
    std::vector<std::string> not_told{};  // members, each with the reason
    Fields fields() { return {{"was_copy", &was_copy}, {"not_told", &not_told}}; }
};
runtime::Task<Result<ConfirmedMove>> confirm_move(ClusterCall* node, Nothing request);

}  // namespace hamster::admin
