// Asks the person, and remembers the answers for one run, so that nothing is asked twice. A no
// holds for the whole run, and so does the fact that a disk or a node is gone, or that the node was
// the only one. Any other yes holds until the next step. Consent to a loss or to a time is never
// remembered.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "repair/environment.h"

namespace hamster::repair {

class Dialog {
  public:
    // `environment` outlives it.
    Dialog(Environment* environment, bool may_ask) : environment_(environment), may_ask_(may_ask) {}

    // If it may not ask, the answer is no, and the question becomes unanswered().
    runtime::Task<Answer> ask(Question question);
    runtime::Task<bool> confirm(Question question);
    // Forgets the answers that a step may have made wrong, and the paths that it has used.
    void forget_agreements();
    // Forgets the paths that were given, which may be mistyped. Returns whether there were any.
    bool forget_paths();

    [[nodiscard]] bool is_gone(const DiskName& disk) const;
    [[nodiscard]] bool is_gone(const std::string& node) const;
    // The answer to Topic::kOnlyNode, if there was one.
    [[nodiscard]] std::optional<bool> is_only_node() const { return is_only_node_; }
    // Who declines one loss is offered no other in this run.
    [[nodiscard]] bool has_declined_loss() const { return has_declined_loss_; }

    // The first question that could not be asked since forget_unanswered().
    [[nodiscard]] std::optional<Topic> unanswered() const { return unanswered_; }
    void leave_unanswered(Topic topic);
    void forget_unanswered() { unanswered_.reset(); }

  private:
    [[nodiscard]] bool follows_from_answers(const Question& question) const;

    Environment* environment_;
    bool may_ask_;
    std::map<std::string, Answer> answers_;
    std::set<std::string> gone_disks_;  // their paths, or else their names
    std::set<std::string> gone_nodes_;
    std::set<std::string> nodes_without_vote_;
    std::optional<bool> is_only_node_;
    bool has_declined_loss_ = false;
    std::optional<Topic> unanswered_;
};

}  // namespace hamster::repair
