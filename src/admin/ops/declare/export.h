// The settings and identities of the store as a file for `hamster apply`.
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
    Fields fields() { return {{"text", &text}, {"warnings", &warnings, kIfSet}}; }
};
runtime::Task<Result<ExportedDeclaration>> export_declaration(WholeCall* node,
                                                              DeclarationQuestion request);

}  // namespace hamster::admin
