// Makes settings of a bucket here from the documents that another store has for it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "transfer/import/bucket_settings.h"

namespace hamster::transfer {

// By the name of the sub-resource, as "lifecycle". What the store does not have is in neither.
struct SourceDocuments {
    std::map<std::string, std::string> bodies = {};
    std::set<std::string> refused = {};  // the store will not show these
    bool knows_policies = true;
    std::string compression = {};  // only a Hamster tells it
};

// Sets all of `bucket` but its name and its lock. It fails only if the versioning is not known.
s3client::Outcome<> take_source_documents(const SourceDocuments& documents, SourceBucket* bucket);
// Sets its lock, from the answer to GetObjectLockConfiguration.
s3client::Outcome<> take_source_lock(const std::string& xml, SourceBucket* bucket);

// Whether the ACL of a bucket or a version names anybody but its owner.
bool acl_grants_to_others(std::string_view xml);

// If it is NOT_KEPT, the text begins with the name of the setting.
proto::Finding finding_about_bucket(proto::Finding::Kind kind, const std::string& bucket,
                                    std::string text);

}  // namespace hamster::transfer
