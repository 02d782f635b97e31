#include "cli/repair/dialogue.h"

#include <fmt/format.h>

#include <istream>
#include <ostream>

#include "base/ascii_case.h"
#include "base/text.h"
#include "cli/disks/paths.h"
#include "cli/repair/interruption.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

void RepairDialogue::tell(const repair::Notice& notice) {
    using enum repair::Notice::Kind;
    const std::string text = for_terminal(notice.text);
    if (notice.kind == kProgress) return progress_.show(text);
    progress_.clear();
    if (notice.kind == kProblem) *notices_ << "Problem: ";
    if (notice.kind == kStep) *notices_ << "Running: ";
    *notices_ << text << "\n" << std::flush;
}

std::string RepairDialogue::read_answer(const std::string& prompt) {
    terminal_->err << prompt << std::flush;
    std::string typed;
    // A line that has no end was not confirmed with Enter.
    if (is_interrupted() || !std::getline(*input_, typed) || input_->eof() || is_interrupted()) {
        terminal_->err << "\n";
        return {};
    }
    return std::string(base::trim_whitespace(typed));
}

repair::Answer RepairDialogue::ask(const repair::Question& question) {
    if (is_interrupted()) return {};
    progress_.clear();
    if (!question.facts.empty()) terminal_->err << for_terminal(question.facts) << "\n";
    const std::string text(repair::question_text(question.topic));
    if (question.topic == repair::Topic::kAcceptLoss) {
        const std::string typed = read_answer(text + " Type yes to go on: ");
        if (typed != "yes" && base::lower_case(typed).starts_with('y'))
            terminal_->err << "That counts as no: only the word yes, in lower case, accepts it.\n";
        return {.is_yes = typed == "yes"};
    }
    if (!repair::asks_for_path(question.topic)) {
        const std::string typed = base::lower_case(read_answer(text + " [y/N] "));
        return {.is_yes = typed == "y" || typed == "yes"};
    }
    if (!question.choices.empty()) terminal_->err << "It may be one of these:\n";
    for (const std::string& choice : question.choices) {
        terminal_->err << "  " << escape_for_display(choice) << "\n";
    }
    const std::string typed = read_answer(text + " (Enter: none) ");
    // Somebody who means "none" must not get a disk in a folder of that name.
    const std::string word = base::lower_case(typed);
    if (word.empty() || word == "none" || word == "no" || word == "n") return {};
    return {.is_yes = true, .path = whole_path(typed)};
}

}  // namespace hamster::cli
