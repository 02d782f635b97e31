// Reads and writes the document of Put- and GetBucketReplication. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// A rule may still lack its id, and its remote if its ARN is one of AWS.
S3Result<proto::Replication> parse_replication(std::string_view body);
// `remotes`: the names of all that there are. A rule without one gets that of <Role>, or the only
// one.
S3Result<> choose_remotes(std::span<const std::string> remotes, proto::Replication* rules);
S3Error unknown_remote(std::string_view name);

std::string render_replication(const proto::Replication& rules);

}  // namespace hamster::s3::ops
