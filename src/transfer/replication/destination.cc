#include "transfer/replication/destination.h"

#include <utility>

#include "meta/schema/origin.h"
#include "meta/schema/replication.h"

namespace hamster::transfer {

std::string_view why_left_out(const proto::Version& version, std::uint64_t link, bool is_wanted) {
    if (meta::is_replica(version)) {
        return "it is a replica, and replicas are not sent on. A Hamster can fetch it with "
               "`hamster import`";
    }
    const proto::Copy* const copy = meta::copy_of(version, link);
    if (copy == nullptr) return {};
    if (copy->state() == proto::Copy::GIVEN_UP) return "it was given up with `replication skip`";
    return is_wanted ? "" : "no rule selects it any more, so its tags and locks do not follow";
}

runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>> open_destination(LinkParts parts) {
    auto hamster = co_await open_hamster(parts);
    if (!hamster && (hamster.error().code == "InvalidAccessKeyId" ||
                     hamster.error().code == "SignatureDoesNotMatch")) {
        hamster.error().message += " (to give another key pair: hamster remote set NAME -keys)";
    }
    if (!hamster || *hamster != nullptr) co_return hamster;
    auto other = co_await open_other_store(std::move(parts));
    co_return other;
}

}  // namespace hamster::transfer
