// The reconciliation step of `hamster apply` (apply.h). For one resource of a declaration (the
// desired configuration), next_command() compares it with a view of the metadata and returns the
// next Raft command that brings the store closer to it. It is called again after each command,
// until there is none. Each command leaves a valid state, so the caller may stop after any of them.
//
// The functions have no effect except that they draw new ids and nonces. They can read many rows,
// so do not call them on an event loop.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.h"
#include "declaration/apply/node.h"
#include "declaration/declaration.h"
#include "description/description.h"
#include "iam/fault.h"
#include "iam/stale_grants.h"
#include "meta/view/view.h"

namespace hamster::declaration {

class GrantRecords;

// Indexes that are built once for a whole declaration, so that the cost of applying it is linear in
// the sizes of the file and the store.
struct DeclarationIndex {
    iam::GrantIndex grants;
    // Who has the policies that it declares, as "bucket NAME" or "role NAME".
    std::set<std::string> own_policies;

    static Result<DeclarationIndex> of(const meta::View& view, const Declaration& declaration);
};

// The inputs and the collected warnings of one attempt to plan a resource's command, that is, to
// build it from a view without committing it.
struct PlanContext {
    const Node* node;
    const Declaration* declaration;
    meta::View view;
    const s3::Identity* caller;
    bool is_forced;  // -force: stored data may be deleted, and revoked key pairs may come back
    // The line of the file that is being checked; afterwards, that of the fault (error) or the
    // command.
    std::uint32_t line;
    std::set<std::string> warnings{};
    bool changes_secret = false;
    bool is_start = false;  // a node is starting, and must still accept the file that it had
    bool defers_retention_limit = false;               // max-retention is set after the buckets
    std::set<std::string> may_pass_retention_limit{};  // the buckets that need this deferral
    std::shared_ptr<const DeclarationIndex> survey{};
    // Whether the bucket had versioning before the first of its commands, which may turn it on.
    std::optional<bool> had_versioning{};
    const GrantRecords* grants = nullptr;  // null: nothing is recorded, and nothing ends

    // object() raises an objection to something that earlier releases accepted. It is an error, but
    // only a warning at a node's start. With `kAtStartOrForced`, -force also makes it a warning: a
    // store can reach that state by itself, and its export must be applicable.
    enum class WarnOnly : std::uint8_t { kAtStart, kAtStartOrForced };
    iam::Outcome<> object(std::string why, WarnOnly warn_only);
    // For a policy that changes: refuses what access::check_mistakes() finds. A start only warns.
    iam::Outcome<> check_mistakes(std::string_view document, access::PolicyKind kind);

    // Returns the commands that turn `now` into `goal`.
    [[nodiscard]] std::vector<proto::Command> commands(const description::Description& now,
                                                       const description::Description& goal) const;
    // As iam::new_principal_in(): finds a new identity that could inherit the grants of an earlier
    // one with its name. Grants in the declaration's own policies are intended, and are kept.
    [[nodiscard]] Result<std::optional<iam::NewPrincipal>> new_principal_in(
        const proto::Command& command) const;
};

// A command without a body means that the store already matches. The caller must add the revision
// to a ChangeAccess. Of a PutMasterKey, only the name is used.
using Next = iam::Outcome<proto::Command>;

Next next_command(PlanContext& at, const DeclaredCluster& wanted);
Next next_command(PlanContext& at, const DeclaredMasterKey& wanted);
Next next_command(PlanContext& at, const DeclaredWebhook& wanted);
Next next_command(PlanContext& at, const DeclaredRemote& wanted);
Next next_command(PlanContext& at, const DeclaredAlert& wanted);
Next next_command(PlanContext& at, const DeclaredEntity& wanted);
Next next_command(PlanContext& at, const std::string& user, const DeclaredKey& wanted);
Next next_command(PlanContext& at, const DeclaredBucket& wanted);
// Checks whom a role trusts. Call it when all entities exist, because roles may trust each other.
iam::Outcome<> check_trusted(PlanContext& at, const DeclaredEntity& role);

std::unexpected<iam::Fault> invalid_input(std::string why);
// Also resolves the name "root".
iam::Outcome<std::string> id_of_user(const meta::View& view, const std::string& name);
// Compares two JSON texts, ignoring whitespace and the order of members.
bool is_same_json(std::string_view a, std::string_view b);
// Copies the fields whose numbers are keys of `named`.
void copy_named(const google::protobuf::Message& from, const std::map<int, std::uint32_t>& named,
                google::protobuf::Message* to);

}  // namespace hamster::declaration
