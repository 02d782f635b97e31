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

// x-amz-tagging: a URL query. InvalidArgument when malformed, InvalidTag by the rules.
S3Result<Tags> parse_tag_header(std::string_view header);
// <Tagging><TagSet><Tag>...; MalformedXML, InvalidTag.
S3Result<Tags> parse_tag_xml(std::string_view body, std::size_t limit);
// The same of <TagSet>.
S3Result<Tags> parse_tag_set(const XmlElement& set, std::size_t limit);
std::string render_tags(const Tags& tags);
// At most `limit`, keys unique, 1..128 and 0..256 characters of the allowed set.
S3Result<> check_tags(const Tags& tags, std::size_t limit);

}  // namespace hamster::s3::ops
