// The part of a setting or an identity that a second site takes without consent. It gives no access
// and expires nothing beyond what is wanted, so replicas can go on while the rest waits. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "access/policy.h"
#include "transfer/site/description.h"

namespace hamster::transfer {

// The second site's own users, roles and providers, by every spelling that a policy has for them.
class OwnPrincipals {
  public:
    void add(const proto::Entity& entity);
    // Whether one of them, or one of their sessions, may be this principal.
    [[nodiscard]] bool include(const access::Principal& principal) const;

  private:
    std::set<std::string> words_;  // in lower case
};

struct Caution {
    // The first site has gone back to older metadata: then nothing new is harmless.
    bool doubts = false;
    // They must gain nothing by a policy of the first site, which may mean others by their names.
    const OwnPrincipals* own = nullptr;
};

// `wanted` itself if all of it is harmless. `bucket` has the setting that is in force.
proto::BucketSetting harmless_setting(const proto::DescribedBucket& bucket, SettingKind kind,
                                      const proto::BucketSetting& wanted, const Caution& caution);

// Without what allows an admin action. A document without any stays as it is written.
proto::Entity without_admin_grants(proto::Entity entity);

// A trust policy without what newly lets in all who can sign, all who have an account with a
// provider, or one of `own`. `wanted` itself if it has nothing of that.
std::string harmless_trust(const std::string& now, const std::string& wanted,
                           const OwnPrincipals& own);

// Of two sets of documents. False also where that is not plain to see.
bool allow_no_more(const std::vector<std::string>& some, const std::vector<std::string>& than,
                   access::PolicyKind kind = access::PolicyKind::kIdentity);

}  // namespace hamster::transfer
