// What people want to do, and the command lines that do it. The help, the man page and the
// reference show the verbs in this order.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "cli/args.h"

namespace hamster::cli {

struct Example {
    std::string_view line;  // without "hamster"
    // Empty in exactly one example of each verb: the verb belongs to that subject, and its summary
    // is shown.
    std::string_view purpose = {};
};

struct Subject {
    std::string_view name;
    std::string_view title;  // in the words of somebody who does not know the verbs
    std::span<const Example> examples;
    std::string_view lesson = {};  // shown above the examples
};

// Of the first one, `hamster help` shows each verb.
std::span<const Subject> subjects();
// Null: there is none.
const Subject* find_subject(std::string_view name);

const Verb& verb_of(const Example& example);
// Those that belong to it.
std::vector<const Verb*> verbs_of(const Subject& subject);

// The one that speaks most of these words, which name no verb. Null: none does.
const Subject* subject_about(std::span<const std::string> words);

}  // namespace hamster::cli
