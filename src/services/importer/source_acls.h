// Checks whether object versions at the source of an import have ACLs that grant access to others
// than the owner. An import does not copy ACLs, and no GET shows them, so it requests them
// separately in order to report their loss. Use it on the event loop of the transfer::Context.
#pragma once

#include <string>

#include "importer/run.h"
#include "s3client/objects.h"

namespace hamster::importer {

// Returns false if the source has no ACLs, the bucket has switched them off, or it is a replica of
// the local bucket.
runtime::Task<bool> may_have_acls(ImportRun* run, std::string bucket, std::string source_kind);

// Tells the operator what would be lost; empty if the ACL grants nothing to others than the owner.
runtime::Task<s3client::Outcome<std::string>> loss_of_acl(ImportRun* run,
                                                          s3client::VersionName name);

}  // namespace hamster::importer
