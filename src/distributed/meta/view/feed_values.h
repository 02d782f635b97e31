// Formats bucket settings, tags, ACLs and locks as the short texts that records of the change feed
// hold in `subject` and `value`. The records are hashed on every replica, so every release must
// produce the same texts. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "proto/records.pb.h"

namespace hamster::meta {

// `kind`: the number of a field of BucketSetting.
std::string name_of_setting(std::uint32_t kind);
// Empty for what has no short form. The details of the caller then say more.
std::string text_of(const proto::BucketSetting& setting);
std::string text_of(const google::protobuf::RepeatedPtrField<proto::Pair>& tags);  // as a query
std::string text_of(const proto::Acl& acl);
std::string text_of(const proto::ObjectLock& lock);

}  // namespace hamster::meta
