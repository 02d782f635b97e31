// The extra information that replication sends when the remote is a second site, the read-only
// replica of this whole cluster. Such a site must be able to take over, so it also gets the owner
// and ACL of each version, and versions that are encrypted with a client's key (SSE-C). The format
// is in docs/formats/site-versions.md. Use it on the event loop of the transfer::Context.
#pragma once

#include <string>

#include "proto/replica.pb.h"
#include "replication/destination.h"

namespace hamster::replication {

// Whether this is a link to a second site. Returns false if the link no longer exists.
bool is_link_of_site(const LinkContext& parts);
// Adds the owner, the ACL, a hash of the lifecycle rules if they created the delete marker, and
// what is needed to check an SSE-C key.
Result<void> describe_for_site(const LinkContext& parts, const proto::Version& version,
                               proto::ReplicaRequest* request);

// Describes the SSE-C part at `range`. It reads the stored bytes, because only their MD5 ties them
// to the request's signature. `unreadable` is set to LocalBody::refusal().
runtime::Task<Result<proto::SealedPart>> describe_sealed(LinkContext parts,
                                                         const OutgoingVersion* outgoing,
                                                         objects::ByteRange range,
                                                         std::string* unreadable);

}  // namespace hamster::replication
