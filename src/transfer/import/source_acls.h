// Looks for the ACLs of versions, which no GET shows and no import keeps. The loop of the context.
#pragma once

#include <string>

#include "s3client/objects.h"
#include "transfer/import/run.h"

namespace hamster::transfer {

// False if the store has none, or the bucket has switched them off.
runtime::Task<bool> may_have_acls(ImportRun* run, std::string bucket, std::string source_kind);

// For people: what is not kept. Empty: it grants nothing to others than the owner.
runtime::Task<s3client::Outcome<std::string>> loss_of_acl(ImportRun* run,
                                                          s3client::VersionName name);

}  // namespace hamster::transfer
