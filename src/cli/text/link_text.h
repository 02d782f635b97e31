// The links of replication and a running import, for people. Pure.
#pragma once

#include <string>

#include "admin/ops/transfer/link_status.h"

namespace hamster::cli {

// What it owes, and why. Each line ends with a line feed; all but the first begin with `indent`.
std::string link_lines(const admin::LinkStatus& link, std::string_view indent);
std::string import_glance_text(const admin::ImportGlance& job);

}  // namespace hamster::cli
