// Reads the settings of a bucket at the source of an import, and makes the bucket here. What has no
// counterpart is named, and never becomes wider access. The loop of the context.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "proto/transfer.pb.h"
#include "s3client/client.h"
#include "transfer/context.h"

namespace hamster::transfer {

struct SourceBucket {
    std::string name = {};
    proto::Versioning versioning = proto::VERSIONING_NEVER;
    std::optional<proto::ObjectLock> lock = {};
    std::vector<proto::BucketSetting> settings = {};  // as they are to be here
    std::vector<proto::Finding> findings = {};
    bool is_copy = false;  // of the bucket here, which then takes only its versions
};
// It changes nothing. A setting that the store does not have or will not show is no failure. But
// if it is not known whether the bucket has versions or locks, that is one.
runtime::Task<s3client::Outcome<SourceBucket>> read_source_bucket(const Context* context,
                                                                  s3client::Client* source,
                                                                  std::string name);

struct BucketPlan {
    bool was_here = false;
    bool is_possible = true;                    // else a finding says why not
    std::vector<std::string> settings = {};     // the names of those that are kept
    std::vector<proto::Finding> findings = {};  // besides those of the SourceBucket
};
// What make_bucket() would do. Pure.
Result<BucketPlan> plan_bucket(const Context& context, const meta::View& view,
                               const SourceBucket& source);
// Makes the bucket if it is missing, lets its lifecycle rules rest, and gives it the settings. It
// can be repeated. An error may pass.
runtime::Task<Result<BucketPlan>> make_bucket(const Context* context, SourceBucket source,
                                              proto::Caller caller);

}  // namespace hamster::transfer
