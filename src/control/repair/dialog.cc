#include "repair/dialog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "repair/findings.h"

namespace hamster::repair {

using runtime::Task;

namespace {

// The facts are left out, because their numbers and times change from one look to the next.
std::string id_of_question(const Question& question) {
    return fmt::format("{} {} {} {}", std::to_underlying(question.topic),
                       question.remedy ? admin::remedy_name(*question.remedy) : "",
                       disks_text(question.disks), fmt::join(question.nodes, ","));
}

// A node that does not start knows only the path of a disk.
std::string id_of_disk(const DiskName& disk) { return disk.path.empty() ? disk.name : disk.path; }

}  // namespace

Task<Answer> Dialog::ask(Question question) {
    const std::string id = id_of_question(question);
    if (answers_.contains(id)) co_return answers_.at(id);
    if (follows_from_answers(question)) co_return Answer{.is_yes = true};
    if (!may_ask_) {
        leave_unanswered(question.topic);
        co_return Answer{};
    }
    Answer answer = co_await environment_->ask(question);
    if (asks_for_path(question.topic) && answer.path.empty()) answer.is_yes = false;
    if (answer.is_yes && question.topic == Topic::kDisksGone) {
        for (const DiskName& disk : question.disks) gone_disks_.insert(id_of_disk(disk));
    }
    if (answer.is_yes && question.topic == Topic::kNodesGone)
        gone_nodes_.insert(question.nodes.begin(), question.nodes.end());
    if (answer.is_yes && question.topic == Topic::kNodesCannotVote)
        nodes_without_vote_.insert(question.nodes.begin(), question.nodes.end());
    if (question.topic == Topic::kOnlyNode) is_only_node_ = answer.is_yes;
    const bool is_loss = question.topic == Topic::kAcceptLoss;
    has_declined_loss_ = has_declined_loss_ || (is_loss && !answer.is_yes);
    if (!answer.is_yes || (!is_loss && question.topic != Topic::kTimeRight)) answers_[id] = answer;
    co_return answer;
}

Task<bool> Dialog::confirm(Question question) {
    const Answer answer = co_await ask(std::move(question));
    co_return answer.is_yes;
}

void Dialog::forget_agreements() {
    // A new disk may have been put to use at the path of the old one.
    for (const auto& [id, answer] : answers_) gone_disks_.erase(answer.path);
    std::erase_if(answers_, [](const auto& one) { return one.second.is_yes; });
    nodes_without_vote_.clear();
}

bool Dialog::forget_paths() {
    return std::erase_if(answers_, [](const auto& one) { return !one.second.path.empty(); }) > 0;
}

bool Dialog::is_gone(const DiskName& disk) const { return gone_disks_.contains(id_of_disk(disk)); }

bool Dialog::is_gone(const std::string& node) const { return gone_nodes_.contains(node); }

void Dialog::leave_unanswered(Topic topic) {
    if (!unanswered_) unanswered_ = topic;
}

bool Dialog::follows_from_answers(const Question& question) const {
    if (question.topic == Topic::kOnlyNode) return is_only_node_.value_or(false);
    if (question.topic == Topic::kNodesCannotVote) {
        return std::ranges::all_of(question.nodes, [this](const std::string& node) {
            return is_gone(node) || nodes_without_vote_.contains(node);
        });
    }
    const auto are_gone = [this](const auto& all) {
        return !all.empty() &&
               std::ranges::all_of(all, [this](const auto& one) { return this->is_gone(one); });
    };
    return (question.topic == Topic::kDisksGone && are_gone(question.disks)) ||
           (question.topic == Topic::kNodesGone && are_gone(question.nodes));
}

}  // namespace hamster::repair
