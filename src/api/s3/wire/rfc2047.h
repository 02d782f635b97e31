// Encodes and decodes the "encoded words" of RFC 2047. S3 uses them in headers for user metadata
// that is not ASCII. Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::s3::ops {

// Replaces every =?UTF-8?B?...?= and =?UTF-8?Q?...?= by what it stands for; anything else, and
// words that do not decode, stay as they are. The space between two words goes.
std::string decode_rfc2047(std::string_view text);
// Text that a header can hold as it is stays; other text becomes one =?UTF-8?B?...?=, or
// =?ISO-8859-1?B?...?= when it is not UTF-8, so that every client can decode it.
std::string encode_rfc2047(std::string_view text);

}  // namespace hamster::s3::ops
