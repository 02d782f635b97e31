// Generates the tab-completion scripts for bash, zsh and fish, which `hamster completion` prints.
// They are made from the table of subcommands, so they always match the binary. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cli/args.h"

namespace hamster::cli {

// Returns nullopt for an unknown shell.
std::optional<std::string> completion(std::span<const Verb> verbs, std::string_view shell);

}  // namespace hamster::cli
