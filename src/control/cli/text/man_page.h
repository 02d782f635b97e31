// Generates the man page hamster(1) in roff, for `hamster manual`, from the tables of subcommands
// and help subjects. The page has no date, so that the same release always gives the same bytes.
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::cli {

std::string man_page(std::string_view version);

}  // namespace hamster::cli
