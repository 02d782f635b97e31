// The one table of S3's condition keys: which operations have each key, and where its value comes
// from. That is always what the operation acts on. An operation without a row does not have the
// key, whatever its request contains. Pure.
// https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazons3.html
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "s3/front/action.h"

namespace hamster::s3 {

enum class FactFrom : std::uint8_t {
    // The head of the request. In a form, the fields are the headers.
    kParameter,   // as it is
    kCount,       // a parameter; an empty one is none
    kHeader,      // as it is
    kEtag,        // a header, without quotes
    kDate,        // a header
    kDaysLeft,    // until the date in a header
    kKeyId,       // the named key that a header means
    kCopySource,  // bucket/key
    kTagHeader,
    // Not the head.
    kOperation,   // the operation has read it from its body or the source of a copy: Question::sent
    kVersion,     // Question::version
    kStoredTags,  // of that version, or of the newest one
    kCommits,     // whether an object exists when the operation has succeeded
};

struct FactSource {
    std::string_view key;  // in lower case; one that ends with a slash is followed by a tag's name
    std::span<const Action> operations;
    FactFrom from;
    std::string_view name = {};  // of the header or parameter

    [[nodiscard]] bool has(Action action) const;
    [[nodiscard]] bool gives(std::string_view asked_key) const;
    [[nodiscard]] bool is_in_head() const { return from < FactFrom::kOperation; }
};

// A key may have several rows.
std::span<const FactSource> fact_sources();

// PutObject, PostObject, CopyObject, CreateMultipartUpload: their heads describe a new object.
bool describes_object(Action action);
// Whether the object exists when the operation has succeeded, and not only a part of it.
bool commits_object(Action action);
// Parts and CompleteMultipartUpload. They have what the head of CreateMultipartUpload had.
bool continues_upload(Action action);
// Whether the parameter versionId means something to it.
bool takes_version(Action action);

}  // namespace hamster::s3
