// What differs between two states of a store, in the words of its file. No text has a secret. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "transfer/declaration/declaration.h"

namespace hamster::admin::declare {

// Its kind and its name, as in DeclaredThing.
using ThingName = std::pair<std::string, std::string>;

// Each thing as the YAML below its name.
std::map<ThingName, std::string> texts_of_things(const transfer::Declaration& all);

// The fields that a thing has in the store, and about which the file is silent. Both are such
// texts.
std::vector<std::string> fields_not_named(const std::string& kind, std::string_view stored,
                                          std::string_view declared);

// Lines that go begin with "- ", and new ones with "+ ". Those that they are indented under begin
// with two blanks.
std::vector<std::string> changed_lines(std::string_view before, std::string_view after);

}  // namespace hamster::admin::declare
