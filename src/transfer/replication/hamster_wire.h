// Asks another Hamster under ?replica (docs/formats/replicas.md), and compares a bucket with it.
// The loop of the context.
#pragma once

#include <string>

#include "proto/replica.pb.h"
#include "transfer/replication/destination.h"

namespace hamster::transfer {

// Its body is the message, framed. Empty `key`: of the bucket.
s3client::Call replica_call(const LinkParts& parts, std::string key, const std::string& message);
// An answer of any other kind than this wire's is a Failure.
runtime::Task<s3client::Outcome<>> ask_hamster(const LinkParts* parts, s3client::Call call,
                                               google::protobuf::MessageLite* answer);

// As Destination::compare(). hamster_compare.cc
runtime::Task<s3client::Outcome<ComparedPage>> compare_with_hamster(const LinkParts* parts,
                                                                    std::string epoch,
                                                                    std::string after);

}  // namespace hamster::transfer
