#include "transfer/replication/destination.h"

#include <utility>

#include "meta/schema/origin.h"
#include "meta/schema/replication.h"

namespace hamster::transfer {

Difference Difference::of(const VersionComparison& found) {
    using Verdict = VersionComparison::Verdict;
    return {.kind = found.verdict() == Verdict::kLockedMore  ? Kind::kKept
                    : found.verdict() == Verdict::kUnchecked ? Kind::kUnchecked
                                                             : Kind::kDifferent,
            .text = found.text()};
}

Difference Difference::missing() {
    return {.kind = Kind::kMissing, .text = "the remote does not have it"};
}

Difference Difference::owed() {
    return {.kind = Kind::kOwed, .text = "it is on its way, or has failed"};
}

Difference Difference::only_there(bool covers) {
    if (!covers) return {.kind = Kind::kOnlyThere, .text = "only the remote has it, under this id"};
    return {.kind = Kind::kCovers,
            .text =
                "only the remote has it, and there it hides the version that is current here. "
                "Delete this version there"};
}

void Difference::leave_out(std::string_view why) {
    kind = Kind::kLeftOut;
    text.append(": ").append(why);
}

void ComparedPage::add(Difference difference, const std::string& key, const std::string& id) {
    difference.key = key;
    difference.version = id.empty() ? "null" : id;
    differences.push_back(std::move(difference));
}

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
