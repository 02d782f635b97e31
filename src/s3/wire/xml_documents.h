// Every XML document that clients may send, with all elements that it may have. parse_xml() refuses
// any other element by its name. So list an element only if the operation obeys it, or if it asks
// for nothing. tests/compat/test_documents.py compares the lists with AWS's model of S3.
#pragma once

#include <array>

#include "s3/wire/xml.h"

namespace hamster::s3::documents {

inline constexpr XmlRule kTag{"Tag", "Key Value"};

// DisplayName asks for nothing: clients send back what they have read.
inline constexpr std::array kAcl = {
    XmlRule{"AccessControlPolicy", "Owner AccessControlList"},
    XmlRule{"Owner", "ID DisplayName"},
    XmlRule{"AccessControlList", "Grant*"},
    XmlRule{"Grant", "Grantee Permission"},
    XmlRule{"Grantee", "ID URI EmailAddress DisplayName"},
};

// Size and LastModified ask for nothing: some clients send back the parts of ListParts.
inline constexpr std::array kCompleteUpload = {
    XmlRule{"CompleteMultipartUpload", "Part*"},
    XmlRule{"Part",
            "PartNumber ETag ChecksumCRC32 ChecksumCRC32C ChecksumCRC64NVME ChecksumSHA1 "
            "ChecksumSHA256 ChecksumSHA512 ChecksumMD5 ChecksumXXHASH64 ChecksumXXHASH3 "
            "ChecksumXXHASH128 Size LastModified"},
};

inline constexpr std::array kCors = {
    XmlRule{"CORSConfiguration", "CORSRule*"},
    XmlRule{"CORSRule",
            "ID AllowedOrigin* AllowedMethod* AllowedHeader* ExposeHeader* MaxAgeSeconds"},
};

// Location and Bucket are for directory buckets.
inline constexpr std::array kCreateBucket = {
    XmlRule{"CreateBucketConfiguration", "LocationConstraint Tags Location! Bucket!"},
    XmlRule{"Tags", "Tag*"},
    kTag,
};

inline constexpr std::array kDelete = {
    XmlRule{"Delete", "Object* Quiet"},
    XmlRule{"Object", "Key VersionId ETag LastModifiedTime Size"},
};

inline constexpr std::array kEncryption = {
    XmlRule{"ServerSideEncryptionConfiguration", "Rule"},
    XmlRule{"Rule", "ApplyServerSideEncryptionByDefault BucketKeyEnabled BlockedEncryptionTypes"},
    XmlRule{"ApplyServerSideEncryptionByDefault", "SSEAlgorithm KMSMasterKeyID"},
    XmlRule{"BlockedEncryptionTypes", "EncryptionType*"},
};

inline constexpr std::array kLegalHold = {XmlRule{"LegalHold", "Status"}};

inline constexpr std::array kLifecycle = {
    XmlRule{"LifecycleConfiguration", "Rule*"},
    XmlRule{"Rule",
            "ID Status Prefix Filter Expiration NoncurrentVersionExpiration "
            "AbortIncompleteMultipartUpload Transition! NoncurrentVersionTransition!"},
    XmlRule{"Filter", "And Prefix Tag ObjectSizeGreaterThan ObjectSizeLessThan"},
    XmlRule{"And", "Prefix Tag* ObjectSizeGreaterThan ObjectSizeLessThan"},
    kTag,
    XmlRule{"Expiration", "Days Date ExpiredObjectDeleteMarker"},
    XmlRule{"NoncurrentVersionExpiration", "NoncurrentDays NewerNoncurrentVersions"},
    XmlRule{"AbortIncompleteMultipartUpload", "DaysAfterInitiation"},
};

inline constexpr std::array kObjectLock = {
    XmlRule{"ObjectLockConfiguration", "ObjectLockEnabled Rule"},
    XmlRule{"Rule", "DefaultRetention"},
    XmlRule{"DefaultRetention", "Mode Days Years DefaultEventHold!"},
};

inline constexpr std::array kOwnership = {
    XmlRule{"OwnershipControls", "Rule"},
    XmlRule{"Rule", "ObjectOwnership"},
};

inline constexpr std::array kPublicAccess = {
    XmlRule{"PublicAccessBlockConfiguration",
            "BlockPublicAcls IgnorePublicAcls BlockPublicPolicy RestrictPublicBuckets"},
};

inline constexpr std::array kRetention = {
    XmlRule{"Retention", "Mode RetainUntilDate EventHold! EventHoldDuration!"},
};

inline constexpr std::array kTagging = {
    XmlRule{"Tagging", "TagSet"},
    XmlRule{"TagSet", "Tag*"},
    kTag,
};

// MFADelete is another spelling of MfaDelete. The exclusions are MinIO's.
inline constexpr std::array kVersioning = {
    XmlRule{"VersioningConfiguration",
            "Status MfaDelete MFADelete ExcludeFolders ExcludedPrefixes!"},
};

}  // namespace hamster::s3::documents
