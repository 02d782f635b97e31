#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "admin/ops/disks/disks.h"
#include "admin/ops/losses.h"
#include "base/units.h"
#include "repair/steps.h"

namespace hamster::repair {

using base::Remedy;
using runtime::Task;

namespace {

constexpr std::size_t kMostExamples = 5;
// The names of so many versions are kept for one question. Any more need another step.
constexpr std::size_t kMostAcceptedAtOnce = 100'000;
// Without a terminal, each notice of progress is a line.
constexpr std::size_t kRecordedPerNotice = 100;

void count_unreadable(const admin::UnsafeObject& object, UnreadableCount* count,
                      std::vector<admin::VersionName>* lost) {
    if (object.state == admin::ObjectState::kUnavailable) {
        ++count->unavailable;
    } else if (object.state == admin::ObjectState::kLost && !object.accepted) {
        ++count->lost;
        if (count->lost_buckets.size() < kMostExamples &&
            !std::ranges::contains(count->lost_buckets, object.bucket))
            count->lost_buckets.push_back(object.bucket);
        if (lost != nullptr && lost->size() < kMostAcceptedAtOnce)
            lost->push_back({object.bucket, object.key, object.version_id});
    } else {
        return;
    }
    if (count->examples.size() < kMostExamples)
        count->examples.push_back(object.bucket + "/" + object.key);
}

// `lost`, unless it is null, gets the first of the versions that count as lost.
Task<Result<UnreadableCount>> survey_unreadable(Session* session,
                                                std::vector<admin::VersionName>* lost) {
    UnreadableCount count;
    admin::UnsafeRequest request{.lost = true};
    do {
        session->tell(Notice::Kind::kProgress,
                      fmt::format("Looking for objects that cannot be read: {} so far",
                                  count.unavailable + count.lost));
        CO_TRY_ASSIGN(auto page, co_await session->call<admin::UnsafePage>(
                                     "POST /v1/objects/unsafe", request));
        for (const admin::UnsafeObject& object : page.objects)
            count_unreadable(object, &count, lost);
        request.after = std::move(page.next);
        const bool goes_on = co_await session->may_go_on();
        if (!goes_on) co_return fail(Code::kClosed, "the search was interrupted");
    } while (request.after);
    co_return count;
}

// Counts again, and asks whether to give up `whom`. Returns what was agreed to.
Task<Result<std::optional<Cost>>> agree_to_give_up(Session* session, Remedy remedy,
                                                   std::string whom) {
    CO_TRY_ASSIGN(const UnreadableCount count, co_await survey_unreadable(session, nullptr));
    const Cost cost{.loss = base::Loss::kMissingShards, .objects = count.unavailable};
    const bool agrees = co_await session->accepts_loss(
        remedy, cost,
        fmt::format("Nothing more can be rebuilt without {}. What is given up can never return.",
                    whom));
    if (!agrees) co_return std::nullopt;
    co_return cost;
}

StepTask give_up_nodes(Session* session, std::vector<std::string> nodes, Cost cost) {
    for (const std::string& node : nodes) {
        session->begin_step(Remedy::kRemoveLostNode, fmt::format("hamster remove {} -lost", node),
                            cost);
        const admin::RemoveRequest request{.node = node, .lost = true, .agreed = true};
        CO_TRY(co_await session->call<admin::Removal>("POST /v1/cluster/remove", request));
    }
    co_return StepEnd{};
}

}  // namespace

std::vector<DiskName> disks_to_give_up(const Findings& found) {
    std::vector<DiskName> disks;
    for (const admin::DiskStatus& disk : found.own_disks) {
        if (disk.is_out() && !disk.read_only && !disk.is_empty() && !disk.replaced_by.empty())
            disks.push_back({disk.disk, disk.path});
    }
    return disks;
}

std::vector<std::string> nodes_to_give_up(const Findings& found) {
    std::vector<std::string> nodes = found.nodes_down();
    std::erase_if(nodes, [&found](const std::string& one) { return !found.is_being_rebuilt(one); });
    return nodes;
}

StepTask list_lost_objects(Session* session) {
    session->begin_step(Remedy::kListLostObjects);
    CO_TRY_ASSIGN(const UnreadableCount count, co_await survey_unreadable(session, nullptr));
    session->unreadable = count;
    if (count.examples.empty()) co_return unchanged_step();
    session->tell(Notice::Kind::kRemark,
                  fmt::format("{} cannot be read, such as {}.",
                              base::count_text(count.unavailable + count.lost, "version"),
                              fmt::join(count.examples, ", ")));
    if (count.lost == 0) co_return unchanged_step();
    co_return unchanged_step(
        NextAction{.text = "Download the versions that `hamster objects -lost` lists from a second "
                           "site or a replica, and put them back with `hamster put-back`."});
}

StepTask remove_lost_disks(Session* session) {
    const std::vector<DiskName> disks = disks_to_give_up(session->found);
    CO_TRY_ASSIGN(const auto cost,
                  co_await agree_to_give_up(session, Remedy::kRemoveLostDisk, disks_text(disks)));
    if (!cost) co_return unchanged_step();
    for (const DiskName& disk : disks) {
        session->begin_step(Remedy::kRemoveLostDisk,
                            fmt::format("hamster disk remove {} -lost", disk.name), *cost);
        const admin::RemoveDiskRequest request{.disk = disk.name, .lost = true, .agreed = true};
        CO_TRY(co_await session->call<admin::DiskRemoval>("POST /v1/disks/remove", request));
    }
    co_return StepEnd{};
}

StepTask remove_lost_nodes(Session* session) {
    const std::vector<std::string> nodes = nodes_to_give_up(session->found);
    const std::string names = fmt::format("{}", fmt::join(nodes, ", "));
    CO_TRY_ASSIGN(const auto cost,
                  co_await agree_to_give_up(session, Remedy::kRemoveLostNode, names));
    if (!cost) co_return unchanged_step();
    co_return co_await give_up_nodes(session, nodes, *cost);
}

StepTask do_without_nodes(Session* session) {
    const std::vector<std::string> nodes = session->found.nodes_down();
    const std::string names = fmt::format("{}", fmt::join(nodes, ", "));
    CO_TRY_ASSIGN(const UnreadableCount count, co_await survey_unreadable(session, nullptr));
    if (count.unavailable + count.lost > 0) {
        session->tell(
            Notice::Kind::kRemark,
            fmt::format("{} cannot be read without {}, so nothing is given up now.",
                        base::count_text(count.unavailable + count.lost, "version"), names));
        co_return unchanged_step();
    }
    const Cost cost{.loss = base::Loss::kMissingShards, .objects = 0};
    const bool agrees = co_await session->accepts_loss(
        Remedy::kRemoveLostNode, cost,
        fmt::format(
            "Each version that the store lists can be read without {}. A node that is "
            "given up can never return, and neither can the later changes that only it has.",
            names));
    if (!agrees) co_return unchanged_step();
    co_return co_await give_up_nodes(session, nodes, cost);
}

StepTask accept_lost_objects(Session* session) {
    std::vector<admin::VersionName> lost;
    CO_TRY(co_await survey_unreadable(session, &lost));
    if (lost.empty()) co_return unchanged_step();
    const Cost cost{.loss = base::Loss::kMissingShards, .objects = lost.size()};
    const bool agrees = co_await session->accepts_loss(
        Remedy::kAcceptLostObjects, cost,
        "The loss will be recorded, which ends the alarm. Nothing is deleted, and `hamster "
        "put-back` still takes a copy later.");
    if (!agrees) co_return unchanged_step();
    session->begin_step(Remedy::kAcceptLostObjects, "", cost);
    for (std::size_t done = 0; done < lost.size(); ++done) {
        if (done % kRecordedPerNotice == 0) {
            session->tell(Notice::Kind::kProgress,
                          fmt::format("Recorded {} of {}", done, lost.size()));
        }
        CO_TRY(co_await session->call<admin::AcceptedLoss>("POST /v1/losses/accept", lost[done]));
    }
    co_return StepEnd{};
}

}  // namespace hamster::repair
