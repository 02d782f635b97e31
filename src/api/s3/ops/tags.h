// Parses, checks and writes the tags of objects and buckets, as a header (k=v&k2=v2) and as XML.
// Parsed tags obey S3's limits. Pure.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "proto/records.pb.h"
#include "s3/wire/error.h"
#include "s3/wire/xml.h"

namespace hamster::s3::ops {

using Tags = google::protobuf::RepeatedPtrField<proto::Pair>;

inline constexpr std::size_t kMaxTagKeyChars = 128;
inline constexpr std::size_t kMaxTagValueChars = 256;

inline constexpr std::array kTaggingXml = {
    XmlRule{"Tagging", "TagSet"},
    XmlRule{"TagSet", "Tag*"},
    XmlRule{"Tag", "Key Value"},
};

// Parses x-amz-tagging, a URL query. Fails with InvalidArgument if it is malformed, or as
// check_tags() does.
S3Result<Tags> parse_tag_header(std::string_view header);
// Parses <Tagging> with at most `limit` tags. Fails with MalformedXML or InvalidTag.
S3Result<Tags> parse_tag_xml(std::string_view body, std::size_t limit);
// Parses a <TagSet> element by the same rules.
S3Result<Tags> parse_tag_set(const XmlElement& set, std::size_t limit);
std::string render_tags(const Tags& tags);
// Fails with InvalidTag unless there are at most `limit` tags with unique keys, and keys have
// 1..128 and values 0..256 characters of the allowed set. No key may begin with "aws:".
S3Result<> check_tags(const Tags& tags, std::size_t limit);

}  // namespace hamster::s3::ops
