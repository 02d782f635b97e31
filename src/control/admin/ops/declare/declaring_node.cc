#include "admin/ops/declare/declaring_node.h"

#include <utility>

#include "admin/alerts/alerter.h"
#include "admin/backend.h"
#include "admin/ops/access.h"
#include "admin/ops/chosen_pairs.h"
#include "admin/ops/encryption.h"
#include "admin/ops/feed/feed_settings.h"
#include "admin/ops/master_keys.h"
#include "declaration/apply/next_command.h"
#include "feed/alerts/destination_change.h"
#include "feed/feed_consumers.h"
#include "feed/webhooks/webhook_change.h"
#include "replication/remote_change.h"
#include "transfer/context.h"

namespace hamster::admin {

namespace declaring {
namespace {

using declaration::DeclaredWebhook;
using declaration::PlanContext;
using runtime::Task;

std::optional<std::string> value_of(const std::optional<declaration::DeclaredSecret>& secret) {
    return secret.transform([](const declaration::DeclaredSecret& one) { return one.value; });
}

feed::WebhookChange change_of(const PlanContext& at, const DeclaredWebhook& wanted) {
    return {.name = wanted.name,
            .url = value_of(wanted.url),
            .dialect = wanted.dialect,
            .token = value_of(wanted.token),
            .signing_secret = value_of(wanted.signing_secret),
            .ca = wanted.ca,
            .allowed_buckets = wanted.buckets,
            .is_on_node = at.caller == nullptr};
}

class Rules final : public declaration::SharedRules {
  public:
    explicit Rules(Backend* node) : node_(node) {}

    [[nodiscard]] Result<std::string> secret_of(const proto::Credential& key) const override {
        return node_->identities->secret_of(key);
    }

    [[nodiscard]] Result<void> check_chosen_pair(const iam::KeyPair& pair) const override {
        return admin::check_chosen_pair(UsersCall(node_), pair);
    }

    [[nodiscard]] iam::Outcome<proto::Entity> managed_policy_named(
        const meta::View& view, const std::string& name) const override {
        return admin::managed_policy_named(view, name);
    }

    [[nodiscard]] iam::Outcome<std::string> change_sign_in(
        const meta::View& view, const proto::SignIn& declared,
        const std::optional<std::string>& client_secret, proto::Entity* provider) const override {
        const SignOnChange change{
            .client_id = declared.client_id(),
            .client_secret = client_secret,
            .roles = std::vector(declared.roles().begin(), declared.roles().end()),
            .scopes = declared.scopes(),
            .label = declared.label()};
        return change_sign_on(view, node_->identities->key_maker(), change, provider);
    }

    [[nodiscard]] Result<void> check_master_key_name(const std::string& name) const override {
        return admin::check_master_key_name(name);
    }

    [[nodiscard]] Error socket_only_error(std::string_view what) const override {
        return admin::socket_only_error(what);
    }

    [[nodiscard]] Result<void> check_feed_setting(
        const PlanContext& at, bool is_size, const proto::ClusterSettings& now,
        const proto::ClusterSettings& goal) const override {
        const SettingRequest request{
            .name = std::string(is_size ? kFeedSizeSetting : kFeedAgeSetting),
            .value = is_size ? feed_size_text(goal) : feed_age_text(goal),
            .agreed = at.is_forced,
            .caller = at.caller};
        proto::ClusterSettings tried = now;
        return change_feed_setting(at.view, request, node_->metadata->date_now(), &tried);
    }

    [[nodiscard]] Result<void> check_inherits_no_rules(
        const PlanContext& at, const DeclaredWebhook& wanted,
        const std::set<std::string>& intended) const override {
        return feed::check_inherits_no_rules(at.view, change_of(at, wanted), intended);
    }

    [[nodiscard]] Result<proto::Command> plan_webhook(
        PlanContext& at, const DeclaredWebhook& wanted) const override {
        return feed::plan_webhook(at.view, node_->feed->context(), change_of(at, wanted),
                                  &at.changes_secret);
    }

    [[nodiscard]] Result<proto::Command> plan_remote(
        PlanContext& at, const declaration::DeclaredRemote& wanted) const override {
        replication::RemoteChange change{
            .name = wanted.name,
            .url = wanted.url,
            .store = {.access_key_id = wanted.access_key_id,
                      .secret_access_key = value_of(wanted.secret_access_key),
                      .session_token = value_of(wanted.session_token),
                      .region = wanted.region,
                      .ca = wanted.ca,
                      .virtual_hosted = wanted.virtual_hosted},
            .bytes_per_second = wanted.bytes_per_second,
            .accept = wanted.accept,
            .is_on_node = at.caller == nullptr};
        if (change.accept) change.accept->emplace_back("none");  // it replaces the stored list
        return replication::plan_remote(at.view, *node_->transfers, change, &at.changes_secret);
    }

    [[nodiscard]] Result<proto::Command> plan_alert(
        PlanContext& at, const declaration::DeclaredAlert& wanted) const override {
        const feed::AlertChange change{.name = wanted.name,
                                       .url = value_of(wanted.url),
                                       .is_heartbeat = wanted.is_heartbeat,
                                       .ca = wanted.ca,
                                       .is_on_node = at.caller == nullptr};
        return feed::plan_alert(at.view, node_->feed->context(), change, &at.changes_secret);
    }

  private:
    Backend* node_;
};

class Steps final : public declaration::SharedSteps {
  public:
    explicit Steps(Backend* node) : node_(node) {}

    Task<Result<void>> create_master_key(meta::AttributingGroup* changes,
                                         std::string name) override {
        auto keys = call_with<KeysCall>(changes);
        const MasterKeyRequest request{.name = std::move(name)};
        CO_TRY(co_await admin::create_master_key(&keys, request));
        co_return Result<void>{};
    }

    Task<Result<void>> set_encryption(meta::AttributingGroup* changes, bool is_on) override {
        auto keys = call_with<KeysCall>(changes);
        const EncryptionRequest request{.action = is_on ? "on" : "off"};
        CO_TRY(co_await admin::set_encryption(&keys, request));
        co_return Result<void>{};
    }

    Task<Result<void>> prepare_key_id(meta::AttributingGroup* changes, std::string id) override {
        auto users = call_with<UsersCall>(changes);
        auto cleared = co_await admin::prepare_key_id(&users, std::move(id));
        if (!cleared && cleared.error() != key_id_taken().as_error()) co_return cleared;
        co_return Result<void>{};
    }

    Task<Result<feed::AlertCommit>> commit_alert(meta::AttributingGroup* changes,
                                                 proto::Command command) override {
        return feed::commit_alert(&node_->feed->context(), changes, std::move(command),
                                  node_->alerter->own_destinations(), feed::AlertTesting::kWarns);
    }

    Task<Result<void>> announce_expected_write(meta::AttributingGroup* changes,
                                               const proto::Command* command) override {
        return feed::announce_expected_write(&node_->feed->context(), changes, command,
                                             node_->alerter->own_destinations());
    }

  private:
    template <class CallType>
    CallType call_with(meta::AttributingGroup* changes) {
        CallType call(node_);
        call.attributing = changes;
        return call;
    }

    Backend* node_;
};

}  // namespace
}  // namespace declaring

DeclaringNode::DeclaringNode(Backend* backend, meta::AttributingGroup* attributing)
    : rules_(std::make_unique<declaring::Rules>(backend)),
      steps_(std::make_unique<declaring::Steps>(backend)),
      node_{.control = backend->control,
            .metadata = backend->metadata,
            .attributing = attributing,
            .key_maker = &backend->identities->key_maker(),
            .key_ring = backend->key_ring,
            .s3 = backend->feed->context().s3,
            .rules = rules_.get(),
            .steps = steps_.get()} {}

}  // namespace hamster::admin
