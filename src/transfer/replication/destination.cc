#include "transfer/replication/destination.h"

#include <utility>

namespace hamster::transfer {

runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>> meet_destination(LinkParts parts) {
    auto hamster = co_await meet_hamster(parts);
    if (!hamster || *hamster != nullptr) co_return hamster;
    auto other = co_await meet_other_store(std::move(parts));
    co_return other;
}

}  // namespace hamster::transfer
