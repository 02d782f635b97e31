// The admin operation that exports the store's settings, identities and buckets as a declaration: a
// YAML file for `hamster apply` (apply.h). Secrets are written as names of variables. The file is
// tried against an empty store, and `warnings` says what such a store would refuse. The caller
// needs all admin actions.
#pragma once

#include <string>
#include <vector>

#include "admin/operation.h"

namespace hamster::admin {

struct DeclarationQuestion {
    Caller caller = nullptr;
    Fields fields() { return {}; }
};
struct ExportedDeclaration {
    std::string text{};
    std::vector<std::string> warnings{};
    Fields fields() {
        return {{"text", &text, "The file, in YAML. Each secret is the name of a variable."},
                {"warnings", &warnings,
                 "What the file leaves out, and why a new store would refuse it.", kIfSet}};
    }
};
runtime::Task<Result<ExportedDeclaration>> export_declaration(WholeNodeCall* node,
                                                              DeclarationQuestion request);

std::vector<Operation> export_operations();

}  // namespace hamster::admin
