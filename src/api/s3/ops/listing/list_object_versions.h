// The S3 handler of ListObjectVersions (GET /bucket?versions). It returns one page of versions and
// delete markers, ordered by key, the newest of each key first.
#pragma once

#include <optional>
#include <string>

#include "s3/front/context.h"
#include "s3/ops/access.h"
#include "s3/ops/listing/listing.h"
#include "s3/ops/owner.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> list_object_versions(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);

struct VersionListing {
    std::string prefix;
    std::string delimiter;
    std::string key_marker;
    std::string version_marker_text;
    std::optional<base::VersionId> version_marker;
    Position from;
    std::uint32_t limit = kMaxListed;
    // Whether the request has encoding-type=url.
    bool url = false;
    bool with_metadata = false;
};
// A version-id-marker needs a key-marker. It is ignored if the key-marker is a common prefix,
// because some clients send the last version id that they got. Pure.
S3Result<VersionListing> parse_version_listing(const RequestHead& head);

using VersionPage = meta::Page<meta::VersionEntry>;
S3Result<std::string> render_versions(const BucketAccess& access, const VersionListing& listing,
                                      const VersionPage& page);

}  // namespace hamster::s3::ops
