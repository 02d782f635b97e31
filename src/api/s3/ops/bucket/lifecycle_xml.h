// Converts between S3's <LifecycleConfiguration> XML and the stored lifecycle rules of a bucket. A
// rule that Hamster cannot carry out is rejected, never ignored. The functions do no I/O.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/wire/error.h"
#include "s3/wire/xml.h"

namespace hamster::s3::ops {

inline constexpr std::array kLifecycleXml = {
    XmlRule{"LifecycleConfiguration", "Rule* ExpiryUpdatedAt"},
    XmlRule{
        "Rule",
        "ID Status Prefix Filter Expiration NoncurrentVersionExpiration "
        "AbortIncompleteMultipartUpload Transition! NoncurrentVersionTransition! "
        "DelMarkerExpiration! AllVersionsExpiration! Compression! NoncurrentVersionCompression!"},
    XmlRule{"Filter", "And Prefix Tag ObjectSizeGreaterThan ObjectSizeLessThan"},
    XmlRule{"And", "Prefix Tag* ObjectSizeGreaterThan ObjectSizeLessThan"},
    XmlRule{"Tag", "Key Value"},
    XmlRule{"Expiration", "Days Date ExpiredObjectDeleteMarker ExpiredObjectAllVersions"},
    XmlRule{"NoncurrentVersionExpiration",
            "NoncurrentDays NewerNoncurrentVersions MaxNoncurrentVersions"},
    XmlRule{"AbortIncompleteMultipartUpload", "DaysAfterInitiation"},
};

// Parses <LifecycleConfiguration>. A rule without an id is not given one. Fails with MalformedXML,
// InvalidArgument or InvalidRequest; and with NotImplemented for transitions, as all storage
// classes are stored alike.
S3Result<proto::Lifecycle> parse_lifecycle(std::string_view xml);
std::string render_lifecycle(const proto::Lifecycle& lifecycle);

}  // namespace hamster::s3::ops
