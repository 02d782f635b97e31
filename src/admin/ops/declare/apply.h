// Makes the store match a declaration. All changes are rehearsed first; if one is refused, none is
// made. Several nodes may do it at once. See docs/adr/0089. Control loop.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"

namespace hamster::transfer {
struct Declaration;
struct DeclarationFault;
}  // namespace hamster::transfer

namespace hamster::admin {

struct DeclaredThing {
    std::string kind{};
    std::string name{};
    Fields fields() { return {{"kind", &kind}, {"name", &name}}; }
    [[nodiscard]] std::string text() const { return name.empty() ? kind : kind + " " + name; }
};
struct AppliedChange {
    DeclaredThing thing{};
    bool is_new = false;
    std::vector<std::string> lines{};
    Fields fields() { return {flattened(&thing), {"is_new", &is_new}, {"lines", &lines, kSecret}}; }
};
// What is kSecret here is only too long for a line of the log.
struct AppliedDeclaration {
    std::vector<AppliedChange> changes{};
    std::vector<DeclaredThing> not_named{};
    std::vector<std::string> warnings{};
    Fields fields() {
        return {{"changes", &changes}, {"not_named", &not_named, kSecret}, {"warnings", &warnings}};
    }
};

struct ApplyRequest {
    static constexpr std::size_t kMaxBodyBytes = 32U
                                                 << 20U;  // the longest file as JSON, and secrets
    std::string text{};
    std::map<std::string, std::string> secrets{};  // by their references
    std::string source{};
    bool dry_run = false;
    bool force = false;
    Caller caller = nullptr;
    Fields fields() {
        return {{"text", &text, kRequired | kSecret},
                {"secrets", &secrets, kSecret},
                {"source", &source},
                {"dry_run", &dry_run},
                {"force", &force}};
    }
};
runtime::Task<Result<AppliedDeclaration>> apply_file(WholeCall* node, ApplyRequest request);

// For one that has been read: `secrets` do not count, and only a start has no `text`. kInvalid: it
// is refused, and nothing has changed. `declaration` outlives the task.
runtime::Task<Result<AppliedDeclaration>> apply_declaration(
    WholeCall* node, const transfer::Declaration* declaration, ApplyRequest request);

// kInvalid, with a line for each.
Error error_of_faults(const std::string& source, std::vector<transfer::DeclarationFault> faults);

}  // namespace hamster::admin
