// The client side of the replication protocol between two Hamster clusters: protobuf messages in S3
// requests with the subresource `?replica` (docs/formats/replicas.md). It also declares the
// comparison and the verification that the Destination for a Hamster (hamster.cc) builds on those
// requests. Use it on the event loop of the Context.
#pragma once

#include <string>

#include "proto/replica.pb.h"
#include "transfer/replication/destination.h"
#include "transfer/replication/link_terms.h"

namespace hamster::transfer {

// Builds a request whose body is the framed `message`. With an empty `key` it addresses the bucket.
s3client::Call replica_call(const LinkParts& parts, std::string key, const std::string& message);
// Sends the request and parses the response. A response that is not of this protocol is a Failure.
runtime::Task<s3client::Outcome<>> ask_hamster(const LinkParts* parts, s3client::Call call,
                                               google::protobuf::MessageLite* answer);

// As Destination::compare(). hamster_compare.cc
runtime::Task<s3client::Outcome<ComparedPage>> compare_with_hamster(const LinkParts* parts,
                                                                    std::string epoch,
                                                                    std::string after);

// `here` must have gone through LinkTerms::show_protection(). Defined in hamster_compare.cc.
VersionComparison compare_with_replica(const LinkTerms& terms, const proto::Version& here,
                                       const proto::ReplicaPage::Entry& there);

struct ReadBack {
    std::string refusal = {};           // as in Arrival
    std::uint64_t harden_until_ms = 0;  // see LinkTerms::hardens(); 0: no
};
// Verifies a version that the remote says it has, and sends again any bytes that are lost there.
// Both pointers must outlive the call. Defined in hamster_read_back.cc.
runtime::Task<s3client::Outcome<ReadBack>> read_replica_back(const LinkParts* parts,
                                                             const Shipment* shipment,
                                                             proto::ReplicaRequest whole);

}  // namespace hamster::transfer
