// Reads the access key pairs of root, the superuser, for `serve`. They come from the file of
// -root-key-file, or else from the environment and the configuration file. MinIO's variable names
// are used if Hamster's are not set, but one pair never mixes the two. An error names the setting,
// but never its value.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/root_key_pairs.h"
#include "base/result.h"
#include "cli/args.h"

namespace hamster::cli {

// Returns one or two pairs.
Result<admin::RootCredentials> root_keys(const Args& args);
// Like root_keys(), but accepts weak keys. It is for a subcommand that serves no clients.
Result<admin::RootCredentials> unchecked_root_keys(const Args& args);

// Reads the pairs again, for a reload. Null if they do not come from files.
using RootKeyReader = std::function<Result<admin::RootCredentials>()>;
RootKeyReader root_key_reader(const Args& args);

// Returns the files that the pairs come from now, or none if one is a pipe, which cannot be read
// twice.
std::vector<std::string> root_key_files(const Args& args);

// Parses `saved`, the content of a -root-key-file: lines NAME=VALUE as systemd and shells read
// them.
Result<admin::RootCredentials> parse_root_keys(const std::string& path, std::string_view saved,
                                               bool allows_weak);

}  // namespace hamster::cli
