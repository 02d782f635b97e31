// What `serve` runs with, and where each setting comes from. Secrets are hidden.
#pragma once

#include <string>
#include <vector>

#include "admin/fields.h"
#include "cli/args.h"
#include "node/node.h"

namespace hamster::cli {

struct InForce {
    std::string name;
    std::string variable;
    std::string value;   // empty: not set
    std::string source;  // flag, variable, file or default
    std::string from;    // which one
    admin::Fields fields() {
        return {{"name", &name},
                {"variable", &variable},
                {"value", &value},
                {"source", &source},
                {"from", &from}};
    }
};

std::vector<InForce> settings_in_force(const Args& args, const Result<node::Options>& options,
                                       bool with_old_names = false);

}  // namespace hamster::cli
