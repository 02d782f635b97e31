// Parses the configuration lines that MinIO's client sends for `mc admin config`, which have the
// form SUBSYSTEM[:TARGET] KEY=VALUE ... The routes that configure webhooks use it. No I/O.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::mcadmin {

struct ConfigLine {
    std::string subsystem = {};
    std::string target = {};                         // empty if the line names none
    std::map<std::string, std::string> values = {};  // the last value of a repeated key wins
};

// Clients join their arguments with spaces, so an unquoted value extends to the next key. Fails
// with `kInvalid`; the error text never quotes the input.
Result<ConfigLine> parse_config_line(std::string_view text);
// The same for keys without values, as `reset` and `get` send them. Their values are empty.
Result<ConfigLine> parse_config_keys(std::string_view text);

}  // namespace hamster::mcadmin
