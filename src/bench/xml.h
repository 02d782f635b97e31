// The little XML that the load generator reads. Lenient: it measures servers, it does not judge
// them. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace hamster::bench {

// The text between <name> and </name>, the first of them; empty when there is none.
std::string_view xml_text(std::string_view xml, std::string_view name);
std::size_t count_of(std::string_view text, std::string_view what);
// The five entities of XML.
std::string xml_unescape(std::string_view text);

}  // namespace hamster::bench
