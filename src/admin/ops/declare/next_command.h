// For each thing in a declaration: the next command that brings the store closer to it. It is asked
// again after each command, until it has none. Each command is whole by itself, so a run may end
// after any. Pure over a view, but for new ids and nonces; not for a loop.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "access/policy.h"
#include "admin/operation.h"
#include "iam/fault.h"
#include "iam/namesakes.h"
#include "meta/view/view.h"
#include "transfer/declaration/declaration.h"
#include "transfer/site/description.h"

namespace hamster::admin::declare {

// What is read once for a whole declaration, so that its cost grows in step with the file and the
// store.
struct Survey {
    iam::GrantIndex grants;
    std::set<std::string> own_policies;  // the iam::OldGrant::holder of each that it declares

    static Result<Survey> of(const meta::View& view, const transfer::Declaration& declaration);
};

// What one try works with.
struct Attempt {
    Backend* node;
    const transfer::Declaration* declaration;
    meta::View view;
    Caller caller;
    bool is_forced;      // stored data may go, and revoked key pairs may come back
    std::uint32_t line;  // of what is being judged; afterwards that of a fault, or of the command
    std::set<std::string> warnings{};
    bool changes_secret = false;
    bool is_start = false;  // of a node, which must still start with the file that it had
    bool defers_retention_limit = false;               // max-retention is set after the buckets
    std::set<std::string> may_pass_retention_limit{};  // the buckets for whose sake that is so
    std::shared_ptr<const Survey> survey{};

    // For what is refused only since an earlier release, so a start only warns. With `yields`,
    // -force makes it a warning too: a store can come to that by itself, and its export must be
    // applied.
    enum class Yields : std::uint8_t { kToStart, kToForce };
    iam::Outcome<> object(std::string why, Yields yields);
    // For a policy that changes: refuses what access::check_mistakes() finds. A start only warns.
    iam::Outcome<> check_mistakes(std::string_view document, access::PolicyKind kind);

    // The commands between two descriptions.
    [[nodiscard]] std::vector<proto::Command> commands(const transfer::Description& now,
                                                       const transfer::Description& goal) const;
    // As iam::newcomer_in(). The policies that the declaration has itself are meant for it.
    [[nodiscard]] Result<std::optional<iam::Newcomer>> newcomer_in(
        const proto::Command& command) const;
};

// Without a body: the store has it. ChangeAccess lacks its revision. Of PutMasterKey only the name
// counts.
using Next = iam::Outcome<proto::Command>;

Next next_command(Attempt& at, const transfer::DeclaredCluster& wanted);
Next next_command(Attempt& at, const transfer::DeclaredMasterKey& wanted);
Next next_command(Attempt& at, const transfer::DeclaredWebhook& wanted);
Next next_command(Attempt& at, const transfer::DeclaredRemote& wanted);
Next next_command(Attempt& at, const transfer::DeclaredEntity& wanted);
Next next_command(Attempt& at, const std::string& user, const transfer::DeclaredKey& wanted);
Next next_command(Attempt& at, const transfer::DeclaredBucket& wanted);
// When all entities are there: roles may trust each other.
iam::Outcome<> check_trusted(Attempt& at, const transfer::DeclaredEntity& role);

std::unexpected<iam::Fault> wrong(std::string why);
// Also of "root".
iam::Outcome<std::string> id_of_user(const meta::View& view, const std::string& name);
// Whatever their blanks, and the order of their members.
bool is_same_json(std::string_view a, std::string_view b);
// The fields with these numbers.
void copy_named(const google::protobuf::Message& from, const std::map<int, std::uint32_t>& named,
                google::protobuf::Message* to);

}  // namespace hamster::admin::declare
