// Gives the format level (level.h) of every command, field and enum value in commands.proto and
// records.proto: the first level whose release knows it. During a rolling upgrade, this keeps new
// fields away from older nodes. Each has exactly one level; level_table_test.cc fails otherwise.
//
// level_needed_by() computes the level of a command from this table. For fields that only apply
// writes, the table is the rule that apply has to keep: it writes no field above the cluster's
// level.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace hamster::meta {

struct NamedLevel {
    std::string name;  // "PutObject.key", "Acl.Grantee.USER"
    std::uint32_t level = 0;
};
std::vector<NamedLevel> named_levels();

// The full name of a message, field or enum without its package, as the table writes it.
std::string short_name(std::string_view full_name);

}  // namespace hamster::meta
