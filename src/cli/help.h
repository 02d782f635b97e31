// The pages of `hamster help`, made from the tables of verbs and subjects. Pure.
#pragma once

#include <string>

#include "cli/args.h"
#include "cli/subjects.h"

namespace hamster::cli {

std::string overview();  // one screen
std::string help_of_all();
std::string help_of(const Subject& subject);
std::string help_of(const Verb& verb);
// What follows the help of a verb: the subject of the same name, else where its subject is.
std::string more_about(const Verb& verb);

std::string lesson_of(const Verb& verb);     // with an example
std::string flag_usage(const Flag& flag);    // -s3 ADDRESS
std::string flag_meaning(const Flag& flag);  // with its default

}  // namespace hamster::cli
