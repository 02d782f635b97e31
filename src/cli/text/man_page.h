// The man page hamster(1), in roff, made from the table of verbs. It has no date, so that the same
// release always gives the same page. Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::cli {

std::string man_page(std::string_view version);

}  // namespace hamster::cli
