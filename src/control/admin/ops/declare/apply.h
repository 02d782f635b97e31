// The admin operation behind `hamster apply`, which makes the store match a declaration: a YAML
// file of settings, users, keys, policies, buckets and other resources. What the file has granted
// ends when its line goes (grants.h). All else that it does not name is kept.
//
// All changes are first simulated (plan.h); if one would be refused, none is made. They are then
// committed one by one, so a later failure leaves some made, and applying again continues. Several
// nodes may apply at once (docs/adr/0089). Runs on the control loop, the node's one event loop for
// Raft and background work.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/declare/names.h"

namespace hamster::declaration {
struct Declaration;
struct DeclarationFault;
}  // namespace hamster::declaration

namespace hamster::admin {

// Identifies one resource, such as a bucket or a user.
struct DeclaredThing {
    std::string kind{};
    std::string name{};
    Fields fields() {
        return {Field("kind", &kind, "What it is.")
                    .values("settings|master-key|webhook|remote|policy|group|user|role|provider|"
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
    DeclarationName name);

// Records the grants of a declaration that was applied before the cluster kept such records. It
// does nothing if it has records, or if those of another path may be its own.
runtime::Task<Result<void>> adopt_grants(WholeNodeCall* node,
                                         const declaration::Declaration* declaration,
                                         DeclarationName name);

// Returns a `kInvalid` error with one line for each fault.
Error error_of_faults(const std::string& source, std::vector<declaration::DeclarationFault> faults);

std::vector<Operation> apply_operations();

}  // namespace hamster::admin
