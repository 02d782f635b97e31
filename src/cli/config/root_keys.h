// The key pairs of root that `serve` is given: those in the file of -root-key-file, else those of
// the variables and the configuration file. MinIO's names count where ours are not set; a pair is
// never made of one of each. An error names what the user has set, but never its value.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/root_pairs.h"
#include "base/result.h"
#include "cli/args.h"

namespace hamster::cli {

// One or two.
Result<admin::RootCredentials> root_keys(const Args& args);
// The same without refusing weak ones, for a verb that serves nobody.
Result<admin::RootCredentials> unchecked_root_keys(const Args& args);

// Reads them again. Null: they do not come from files.
using RootKeyReader = std::function<Result<admin::RootCredentials>()>;
RootKeyReader root_key_reader(const Args& args);

// The files that they come from now. None if one is a pipe, which cannot be read twice.
std::vector<std::string> root_key_files(const Args& args);

// Of a -root-key-file: lines NAME=VALUE as systemd and shells read them.
Result<admin::RootCredentials> parse_root_keys(const std::string& path, std::string_view saved,
                                               bool allows_weak);

}  // namespace hamster::cli
