// The rights of an access key: the user or role behind it, and all policies that apply to it. They
// are read from the metadata once, never change, and are valid until any user, key or entity
// changes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "access/evaluate.h"
#include "meta/view/view.h"
#include "s3/auth/policy_cache.h"
#include "s3/front/request.h"

namespace hamster::s3 {

// Condition keys in lower case with their values, such as {"s3:requestobjecttag/project", "x"}.
using SentFacts = std::vector<std::pair<std::string, std::string>>;

class PolicyList {
  public:
    // Null stands for one that denies everything.
    void add(std::string name, std::shared_ptr<const ParsedPolicy> parsed);
    [[nodiscard]] std::span<const access::Attached> all() const { return attached_; }

  private:
    using Kept = std::pair<std::string, std::shared_ptr<const ParsedPolicy>>;
    std::vector<std::unique_ptr<Kept>> kept_;
    std::vector<access::Attached> attached_;  // points into kept_
};

struct Rights {
    // As in access::Caller.
    access::Caller::Kind kind = access::Caller::Kind::kAnonymous;
    std::string arn;
    std::string parent_arn;
    std::string name;
    std::string id;
    std::string canonical_id;

    PolicyList of_identity;
    PolicyList of_session;
    PolicyList of_key;
    bool has_all = false;          // root, and whom root has federated
    bool has_own_buckets = false;  // it may make buckets, and do everything with those
    SentFacts facts;

    base::UserId person;  // the user behind it, also behind a role; zero: none is
    // Of a role: who has assumed the first one of its chain. A user's name, or PROVIDER:SUBJECT.
    std::string person_of_role;
    std::uint64_t created_ms = 0;  // of the key
    std::uint64_t issued_ms = 0;   // of a temporary key, by the clocks
    std::uint64_t expires_ms = 0;  // 0: never
    // When its user or lasting key was last switched off or on; 0: never. Older links have ended.
    std::uint64_t stopped_ms = 0;
    bool may_have_ended_links = false;     // its secret is older than that
    std::uint64_t stop_mark = 0;           // as in proto::KeySession
    std::uint64_t lasting_created_ms = 0;  // of the key, or of `parent_key`
    bool is_temporary = false;
    // It comes from the first site, and this is the second: it reaches only what follows, too.
    bool is_followed = false;
    std::string parent_key;  // as in proto::KeySession
    std::size_t chain = 0;   // temporary keys that lead to it, its own included
    // Not empty: it has no admin actions, whatever its policies say, for this reason. A literal.
    std::string_view lacks_admin_actions;

    [[nodiscard]] access::Caller caller() const;
    [[nodiscard]] bool has_policies() const;
    // For rights that were read under one id: that of a revoked key can be chosen again. A key that
    // was switched off in between counts as another one.
    [[nodiscard]] bool is_of_same_key(const Rights& other) const {
        return person == other.person && created_ms == other.created_ms &&
               stop_mark == other.stop_mark;
    }
};

// Also of root and of who does not sign, which have none in their Identity.
const Rights& rights_of(const Identity& identity);

// `who` comes from the first site, and the bucket or role with this id is the second site's own.
Result<bool> is_hidden_from(const Rights& who, const meta::View& view, std::string_view id);

// `who` is one of the second site's own, and the bucket with this id follows the first site.
Result<bool> is_stranger_to(const Identity& who, const meta::View& view, std::string_view id);

// Temporary keys in a row, each asked for by the one before. A look-up reads all of them.
inline constexpr std::size_t kMaxChain = 16;

// nullopt: it may not be used, because it is inactive, or something that it stands for or came from
// is disabled or gone. Whether it has ended, and what became of root's keys, is for the caller to
// judge.
Result<std::optional<Identity>> identity_of_key(PolicyCache* cache, const meta::View& view,
                                                const proto::Credential& key);

}  // namespace hamster::s3
