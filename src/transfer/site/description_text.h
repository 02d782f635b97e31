// Parts of a description for people who decide about them. No text has a secret. Pure.
#pragma once

#include <string>

#include "transfer/site/description.h"

namespace hamster::transfer {

// user, group, role, policy or provider.
std::string kind_word(const proto::Entity& entity);

// Empty for none.
std::string setting_text(const proto::BucketSetting& setting);
std::string quota_text(const proto::Quota& quota);
// Of an entity or a key; empty for null. `all` has the names of its groups or its user.
std::string identity_text(const proto::Described* item, const Description& all);
// Of a user or group.
std::string name_by_id(const std::string& id, const Description& all);

}  // namespace hamster::transfer
