// Formats the pages of `hamster help`: the overview, the full list, and the page of one subcommand
// or one subject (a help topic). They are generated from the tables in verbs.h and subjects.h. The
// man page reuses the last three functions. Pure.
#pragma once

#include <string>

#include "cli/args.h"
#include "cli/subjects.h"

namespace hamster::cli {

std::string overview();  // one screen
std::string help_of_all();
std::string help_of(const Subject& subject);
std::string help_of(const Verb& verb);
// Returns what follows a subcommand's help: the subject of the same name, or else a pointer to its
// subject.
std::string more_about(const Verb& verb);

std::string long_help_of(const Verb& verb);  // the long help, with an example
std::string flag_usage(const Flag& flag);    // -s3 ADDRESS
std::string flag_meaning(const Flag& flag);  // with its default

}  // namespace hamster::cli
