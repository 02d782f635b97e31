// Asks another Hamster under ?replica (docs/formats/replicas.md), and compares a bucket with it.
// The loop of the context.
#pragma once

#include <string>

#include "proto/replica.pb.h"
#include "transfer/replication/destination.h"
#include "transfer/replication/link_terms.h"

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

// `here`: after LinkTerms::show_protection(). hamster_compare.cc
VersionComparison compare_with_replica(const LinkTerms& terms, const proto::Version& here,
                                       const proto::ReplicaPage::Entry& there);

struct ReadBack {
    std::string refusal = {};           // as in Arrival
    std::uint64_t harden_until_ms = 0;  // see LinkTerms::hardens(); 0: no
};
// Of a version that the remote says it has. Puts back the bytes that are lost there. Both pointers
// outlive the call. hamster_read_back.cc
runtime::Task<s3client::Outcome<ReadBack>> read_replica_back(const LinkParts* parts,
                                                             const Shipment* shipment,
                                                             proto::ReplicaRequest whole);

}  // namespace hamster::transfer
