// The scripts with which shells complete a command line. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cli/args.h"

namespace hamster::cli {

// Nullopt for a shell that we do not know.
std::optional<std::string> completion(std::span<const Verb> verbs, std::string_view shell);

}  // namespace hamster::cli
