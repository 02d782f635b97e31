// During an import's survey (its first stage), checks by sampling whether the source's access key
// may read the tags and locks of a bucket's versions. Without those permissions a store responds as
// if there were none, so they would be lost unnoticed. It can also sample ACLs, which no GET shows.
// Use it on the event loop of the transfer::Context.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "importer/listed.h"
#include "importer/run.h"
#include "importer/tally.h"
#include "s3client/objects.h"

namespace hamster::importer {

class PermissionProbe {
  public:
    // `run`, the shared state of the import, outlives it. With `looks_for_acls` it samples ACLs
    // too.
    PermissionProbe(ImportRun* run, const proto::ImportBucket& bucket, bool looks_for_acls);

    // Call it for each chunk of the listing. Permissions can differ by prefix, so it probes the
    // first key of each of the first folders, and one key in a thousand. It reports a missing
    // permission once, in `tally`.
    runtime::Task<void> look_at(const KeyChunk* chunk, ImportTally* tally);

  private:
    struct Right {
        std::string subresource = {};
        std::string what = {};
        std::string action = {};
        bool is_missing = false;
    };

    runtime::Task<bool> is_denied(s3client::VersionName name, std::string subresource);
    runtime::Task<void> look_at_acl(s3client::VersionName name,
                                    const s3client::ListedVersion* version, ImportTally* tally);

    ImportRun* run_;
    std::string bucket_;
    bool has_versions_;
    bool looks_for_acls_;
    std::vector<Right> rights_;
    std::optional<std::string> folder_;  // of the key that was asked about last
    std::uint32_t folders_ = 0;
    std::uint32_t keys_passed_ = 0;  // since then
};

}  // namespace hamster::importer
