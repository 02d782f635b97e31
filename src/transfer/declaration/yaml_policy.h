// A policy as a tree of YAML and as JSON. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.h"
#include "transfer/declaration/yaml_tree.h"

namespace hamster::transfer {

// Its lines are those of `json`.
access::PolicyResult<Yaml> policy_tree(std::string_view json);

// Without blanks. But with `lines`, each value gets a line, and its line in the tree is added
// there.
std::string policy_json(const Yaml& tree, std::vector<std::uint32_t>* lines = nullptr);

}  // namespace hamster::transfer
