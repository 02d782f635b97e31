// The admin operation behind `hamster apply`, which makes the store match a declaration: a YAML
// file of settings, users, keys, policies, buckets and other resources. declaration/apply/apply.h
// does the work. Runs on the control loop.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "declaration/apply/names.h"

namespace hamster::admin {

// Identifies one resource, such as a bucket or a user.
struct DeclaredThing {
    std::string kind{};
    std::string name{};
    Fields fields() {
        return {
            Field("kind", &kind, "What it is.")
                .values("settings|master-key|webhook|remote|alert|policy|group|user|role|provider|"
                        "bucket|key"),
            {"name", &name, "Its name, or the id of the key. Empty for the settings."}};
    }
    [[nodiscard]] std::string text() const { return name.empty() ? kind : kind + " " + name; }
};
struct AppliedChange {
    DeclaredThing thing{};
    bool is_new = false;
    std::vector<std::string> lines{};
    Fields fields() {
        return {flattened(&thing),
                {"is_new", &is_new, "It was not there before."},
                {"lines", &lines,
                 "The difference, for people: lines of YAML with - or + before them.", kSecret}};
    }
};
// The fields marked `kSecret` here are not secret, only too long for a log line.
struct AppliedDeclaration {
    std::vector<AppliedChange> changes{};
    std::vector<DeclaredThing> not_named{};
    std::vector<std::string> warnings{};
    Fields fields() {
        return {{"changes", &changes,
                 "What has changed, in this order. Empty: the store matches the declaration."},
                {"not_named", &not_named, "What the store has besides. It stays.", kSecret},
                {"warnings", &warnings, "What may not work as it was meant, for people."}};
    }
};

struct ApplyRequest {
    static constexpr std::size_t kMaxBodyBytes = 32U
                                                 << 20U;  // the longest file as JSON, and secrets
    std::string text{};
    std::map<std::string, std::string> secrets{};
    std::string source{};
    bool dry_run = false;
    bool force = false;
    Caller caller = nullptr;
    Fields fields() {
        return {{"text", &text, "The declaration, in YAML.", kRequired | kSecret},
                {"secrets", &secrets,
                 "What its references stand for, by `env:NAME` or `file:PATH`. The node reads none "
                 "itself.",
                 kSecret},
                {"source", &source,
                 "The absolute path of its file, for messages and the audit log. Without a `name` "
                 "in the "
                 "text, it also names the declaration."},
                {"dry_run", &dry_run, "Only say what would change."},
                {"force", &force, "Agree to rules by which stored data can be deleted."}};
    }
};
runtime::Task<Result<AppliedDeclaration>> apply_file(WholeNodeCall* node, ApplyRequest request);

// Applies a declaration that is already parsed. The request's `secrets` are ignored, and an empty
// `text` means that a node applies it at its start. Fails with `kInvalid` if the declaration is
// refused; nothing has changed then. `declaration` must outlive the task.
runtime::Task<Result<AppliedDeclaration>> apply_declaration(
    WholeNodeCall* node, const declaration::Declaration* declaration, ApplyRequest request,
    declaration::DeclarationName name);

// Calls declaration::adopt_grants() with the parts of this node.
runtime::Task<Result<void>> adopt_grants(WholeNodeCall* node,
                                         const declaration::Declaration* declaration,
                                         declaration::DeclarationName name);

std::vector<Operation> apply_operations();

}  // namespace hamster::admin
