// Keeps the record of what a declaration (a file with the desired configuration) has granted, so
// that a grant ends, or is revoked, when its line goes (docs/adr/0127). A grant is anything that
// gives access, such as a key, a policy statement or a replication rule. It compares what the
// declaration gives now with the records in the metadata, and says what has to end (ending.h) and
// how the records change. It reads many rows: do not call it on an event loop.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "declaration/apply/names.h"
#include "declaration/declaration.h"
#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::declaration {

// The values of DeclaredGrants.Grant.field.
namespace granted {
inline constexpr std::string_view kItself{};  // of a user, a webhook or an alert destination
inline constexpr std::string_view kKeys = "keys";
inline constexpr std::string_view kPolicies = "policies";
inline constexpr std::string_view kInlinePolicies = "inline-policies";
inline constexpr std::string_view kGroups = "groups";
// A user's right to create buckets, and to use them fully.
inline constexpr std::string_view kOwnBuckets = "own-buckets";
inline constexpr std::string_view kDocument = "document";
inline constexpr std::string_view kTrust = "trust";
inline constexpr std::string_view kAudiences = "audiences";
inline constexpr std::string_view kTokens = "tokens";
inline constexpr std::string_view kSignIn = "sign-in";
inline constexpr std::string_view kBucketPolicy = "policy";  // also for `public`
inline constexpr std::string_view kAcl = "acl";
inline constexpr std::string_view kUnblocked = "block-public-access";  // value: "policy" or "acl"
inline constexpr std::string_view kReplicas = "accept-replicas";
inline constexpr std::string_view kNotifications = "notifications";
inline constexpr std::string_view kReplication = "replication";
// The settings of a bucket that hold grants.
inline constexpr std::pair<proto::BucketSetting::SettingCase, std::string_view> kOfBucket[] = {
    {proto::BucketSetting::kPolicy, kBucketPolicy},
    {proto::BucketSetting::kAcl, kAcl},
    {proto::BucketSetting::kPublicAccess, kUnblocked},
    {proto::BucketSetting::kReplicas, kReplicas},
    {proto::BucketSetting::kNotifications, kNotifications},
    {proto::BucketSetting::kReplication, kReplication}};
}  // namespace granted

// The values of the grants `acl` and `replication`. `user` is the name of the grantee, or empty.
std::string value_of_grant(const proto::Acl::Grant& grant, const std::string& user);
std::string value_of_grant(const proto::Replication::Rule& rule);

// Whether the resource has a kind of IAM; if so, sets `kind`.
bool is_entity_kind(const std::string& word, proto::Entity::Kind* kind);

class GrantRecords {
  public:
    // If nothing is recorded under `name`, the records of its predecessor, an earlier file that it
    // replaces (names.h), count as its own.
    static Result<GrantRecords> of(const meta::View& view, const DeclarationName& name,
                                   const Declaration& declaration);

    // What the declaration gave, no declaration gives any more, and no field of the file replaces.
    // Each record has the present name of its resource.
    [[nodiscard]] const std::vector<proto::DeclaredGrants>& endings() const { return endings_; }
    // What it no longer gives, but another one does. Each record is the other one's.
    [[nodiscard]] const std::vector<proto::DeclaredGrants>& shared() const { return shared_; }
    // The records of the other declarations, without ended grants.
    [[nodiscard]] const std::vector<proto::DeclaredGrants>& others() const { return others_; }
    // Whether the store has a record of it, or of its predecessor.
    [[nodiscard]] bool is_known() const { return !stored_.empty(); }
    // Whether the declaration names a resource of its records.
    [[nodiscard]] bool overlaps() const { return overlaps_; }
    // Whether it declares nothing at all.
    [[nodiscard]] bool is_empty() const { return is_empty_; }
    [[nodiscard]] const Succession& succession() const { return succession_; }

    // Enables each key and user in `declaration` that was disabled because its line had gone.
    void resume(Declaration* declaration) const;

    // The commands that take over the predecessor's records, and record the new grants. They come
    // before the first change, so that a grant of an interrupted run also ends with its line.
    [[nodiscard]] std::vector<proto::Command> before() const;
    // The commands that make the records exact. `view` is from after the last change.
    [[nodiscard]] Result<std::vector<proto::Command>> after(const meta::View& view) const;

  private:
    using Resource = std::pair<std::string, std::string>;  // kind and name
    using Records = std::map<Resource, proto::DeclaredGrants>;
    class Reader;

    std::string name_;
    Succession succession_;
    Records stored_;  // of this declaration, as they are in the metadata after the takeover
    Records given_;
    std::vector<proto::DeclaredGrants> endings_;
    std::vector<proto::DeclaredGrants> shared_;
    std::vector<proto::DeclaredGrants> others_;
    // The keys and users that this declaration has disabled or will disable, one in each record.
    std::vector<proto::DeclaredGrants> stopped_;
    // By user: the access key ids that any declaration has disabled. An empty id is the user.
    std::multimap<std::string, std::string> resumable_;
    bool overlaps_ = false;
    bool is_empty_ = false;
};

// Returns the record with only this one of its grants.
proto::DeclaredGrants only(const proto::DeclaredGrants& record,
                           const proto::DeclaredGrants::Grant& grant);

}  // namespace hamster::declaration
