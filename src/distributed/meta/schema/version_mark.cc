#include "meta/schema/version_mark.h"

#include "base/encoding.h"
#include "crypto/digest.h"

namespace hamster::meta {

std::string mark_of(std::string_view bucket_id, const proto::Version& version) {
    proto::Version covered;
    covered.set_version_id(version.version_id());
    covered.set_order(version.order());
    covered.set_modified_ms(version.modified_ms());
    covered.set_etag(version.etag());
    covered.set_legal_hold(version.legal_hold());
    *covered.mutable_headers() = version.headers();
    *covered.mutable_retention() = version.retention();
    *covered.mutable_acl() = version.acl();
    if (!version.parts().empty()) covered.add_parts()->set_blob_id(version.parts(0).blob_id());
    const std::string bytes = std::string(bucket_id) + covered.SerializeAsString();
    return base::hex_encode(base::as_bytes(crypto::sha256(base::as_bytes(bytes))));
}

}  // namespace hamster::meta
