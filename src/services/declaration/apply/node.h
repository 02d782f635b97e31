// What applying a declaration (apply.h) needs from the node. A declaration must accept and refuse
// exactly what the admin operations do, so it uses their code. They lie in a higher layer, and
// implement the two interfaces here (docs/adr/0135).
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "declaration/declaration.h"
#include "feed/alerts/destination_change.h"
#include "iam/fault.h"
#include "iam/keys.h"
#include "keys/key_ring.h"
#include "meta/replica/attributing_group.h"
#include "runtime/world.h"
#include "s3/front/context.h"
#include "s3/front/request.h"

namespace hamster::declaration {

struct PlanContext;

// The checks and commands that a declaration shares with admin operations. They commit nothing, and
// can be called on any thread.
class SharedRules {
  public:
    virtual ~SharedRules() = default;

    [[nodiscard]] virtual Result<std::string> secret_of(const proto::Credential& key) const = 0;
    // Checks the form and the strength of the pair, and that the id is not root's.
    [[nodiscard]] virtual Result<void> check_chosen_pair(const iam::KeyPair& pair) const = 0;
    // Finds a stored or built-in policy by its name or its ARN.
    [[nodiscard]] virtual iam::Outcome<proto::Entity> managed_policy_named(
        const meta::View& view, const std::string& name) const = 0;
    // Sets how the provider signs people in. Without `client_secret`, the stored one stays. Returns
    // notes for the operator, each sentence preceded by a space.
    [[nodiscard]] virtual iam::Outcome<std::string> change_sign_in(
        const meta::View& view, const proto::SignIn& declared,
        const std::optional<std::string>& client_secret, proto::Entity* provider) const = 0;

    [[nodiscard]] virtual Result<void> check_master_key_name(const std::string& name) const = 0;
    // The refusal of a change that needs a shell on a node.
    [[nodiscard]] virtual Error socket_only_error(std::string_view what) const = 0;
    // Checks the change of the feed's size, or else of its age, from `now` to `goal`.
    [[nodiscard]] virtual Result<void> check_feed_setting(
        const PlanContext& at, bool is_size, const proto::ClusterSettings& now,
        const proto::ClusterSettings& goal) const = 0;

    // Fails with `kConflict` if a new webhook would get the events of rules that were made for a
    // removed one with its name. The rules of the buckets `intended` do not count.
    [[nodiscard]] virtual Result<void> check_inherits_no_rules(
        const PlanContext& at, const DeclaredWebhook& wanted,
        const std::set<std::string>& intended) const = 0;
    // These three return a command without a body if nothing would change, and set
    // `at.changes_secret`.
    [[nodiscard]] virtual Result<proto::Command> plan_webhook(
        PlanContext& at, const DeclaredWebhook& wanted) const = 0;
    [[nodiscard]] virtual Result<proto::Command> plan_remote(
        PlanContext& at, const DeclaredRemote& wanted) const = 0;
    [[nodiscard]] virtual Result<proto::Command> plan_alert(PlanContext& at,
                                                            const DeclaredAlert& wanted) const = 0;
};

// The changes that take more than one command, or ask other nodes. Each proposes through `changes`,
// and runs on the control event loop.
class SharedSteps {
  public:
    virtual ~SharedSteps() = default;

    virtual runtime::Task<Result<void>> create_master_key(meta::AttributingGroup* changes,
                                                          std::string name) = 0;
    virtual runtime::Task<Result<void>> set_encryption(meta::AttributingGroup* changes,
                                                       bool is_on) = 0;
    // Revokes the temporary keys that are left from an earlier key with this id. It is no error if
    // a key has the id now.
    virtual runtime::Task<Result<void>> prepare_key_id(meta::AttributingGroup* changes,
                                                       std::string id) = 0;
    // Commits a PutAlert or DeleteAlert as feed::commit_alert() does. A failed test is only a
    // warning, because the receiver may start later than the store.
    virtual runtime::Task<Result<feed::AlertCommit>> commit_alert(meta::AttributingGroup* changes,
                                                                  proto::Command command) = 0;
    // As feed::announce_expected_write().
    virtual runtime::Task<Result<void>> announce_expected_write(meta::AttributingGroup* changes,
                                                                const proto::Command* command) = 0;
};

struct Node {
    runtime::World* control;
    meta::Group* metadata;
    meta::AttributingGroup* attributing;  // of the request; null if there is none
    const iam::KeyMaker* key_maker;
    const keys::KeyRing* key_ring;
    const s3::Settings* s3;
    const SharedRules* rules;
    SharedSteps* steps;
};

}  // namespace hamster::declaration
