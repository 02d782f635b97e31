// Minimal helpers with which the load generator (`hamster bench`) extracts error codes,
// continuation tokens and key counts from S3's XML responses. They search for substrings and
// validate nothing, because the tool measures servers and does not test their conformance. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace hamster::bench {

// The text between <name> and </name>, the first of them; empty when there is none.
std::string_view xml_text(std::string_view xml, std::string_view name);
std::size_t count_of(std::string_view text, std::string_view what);
// Decodes the five predefined entities of XML.
std::string xml_unescape(std::string_view text);

}  // namespace hamster::bench
