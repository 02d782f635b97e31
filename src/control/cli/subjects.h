// The help topics, called subjects: each is a task such as "undo" or "disks", with example command
// lines. Every subcommand belongs to exactly one subject. The help, the man page and the reference
// list the subcommands in this order.
//
// A subcommand that has no example in subjects.cc is listed after the one above it in verbs(), with
// its usage as the example.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "cli/args.h"

namespace hamster::cli {

struct Example {
    std::string_view line;  // without "hamster"
    // Empty in exactly one example of each subcommand. That example decides the subcommand's
    // subject, and is shown with its summary.
    std::string_view purpose = {};
};

struct Subject {
    std::string_view name;
    std::string_view title;  // in the words of somebody who does not know the subcommands
    std::span<const Example> examples;
    std::string_view long_help = {};  // shown above the examples
    bool has_verbs_in_overview = true;
};

// The overview of `hamster help` lists the subcommands of the first subject; of a group, only one.
std::span<const Subject> subjects();
// Returns null if there is no such subject.
const Subject* find_subject(std::string_view name);

const Verb& verb_of(const Example& example);
// Returns the subcommands that belong to the subject.
std::vector<const Verb*> verbs_of(const Subject& subject);

// Returns the subject that best matches words which name no subcommand, or null.
const Subject* subject_about(std::span<const std::string> words);

}  // namespace hamster::cli
