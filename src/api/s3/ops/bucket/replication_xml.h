// Converts between S3's <ReplicationConfiguration> XML and the stored replication rules of a
// bucket. A rule's destination is a bucket at a *remote*, another S3 store that is registered here
// by name. Its ARN is arn:hamster:replication::REMOTE:BUCKET; MinIO's and AWS's forms are accepted
// too. The functions do no I/O.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// A parsed rule may still lack its id, and also its remote if its ARN has AWS's form.
S3Result<proto::Replication> parse_replication(std::string_view body);
// Gives each rule without a remote the one that <Role> names, or the only one. `remotes` has the
// names of all that exist; an unknown one is an error.
S3Result<> choose_remotes(std::span<const std::string> remotes, proto::Replication* rules);
S3Error unknown_remote(std::string_view name);

std::string render_replication(const proto::Replication& rules);

}  // namespace hamster::s3::ops
