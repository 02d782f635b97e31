// What the link to a second site sends beyond an ordinary replica: docs/formats/site-versions.md.
// The loop of the context.
#pragma once

#include <string>

#include "proto/replica.pb.h"
#include "transfer/replication/destination.h"

namespace hamster::transfer {

// Whether this is the link to a second site. False if it has gone.
bool is_link_of_site(const LinkParts& parts);
// Adds owner, ACL, what has made a marker, and how a client's key is checked.
Result<void> describe_for_site(const LinkParts& parts, const proto::Version& version,
                               proto::ReplicaRequest* request);

// Of the part that `range` is, which is under a client's key. It reads the stored bytes, because
// only their MD5 ties them to the signature. `unreadable`: as LocalBody::refusal().
runtime::Task<Result<proto::SealedPart>> describe_sealed(LinkParts parts, const Shipment* shipment,
                                                         objects::ByteRange range,
                                                         std::string* unreadable);

}  // namespace hamster::transfer
