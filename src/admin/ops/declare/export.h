// The settings and identities of the store as a file for `hamster apply`.
#pragma once

#include <string>

#include "admin/operation.h"

namespace hamster::admin {

struct DeclarationQuestion {
    Caller caller = nullptr;
    Fields fields() { return {}; }
};
struct ExportedDeclaration {
    std::string text{};
    Fields fields() { return {{"text", &text}}; }
};
runtime::Task<Result<ExportedDeclaration>> export_declaration(UsersCall* node,
                                                              DeclarationQuestion request);

}  // namespace hamster::admin
