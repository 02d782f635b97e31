// Prints the record of what was done about lost versions. `objects -lost` and `retention report`
// end with it.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>

#include "admin/ops/losses.h"
#include "base/result.h"
#include "cli/args.h"

namespace hamster::cli {

enum class LossForm : std::uint8_t {
    kText,
    kJson,  // one more field of an object, with its comma in front
    kCsv,   // rows with the columns of `retention report`
};

// Of one bucket; empty: of all. Nothing if there is no record. One page at a time comes and goes.
Result<void> print_loss_records(const Args& args, const std::string& bucket, LossForm form,
                                std::ostream& out);

// BUCKET/KEY  version ID
std::string version_label(const admin::VersionName& version);

}  // namespace hamster::cli
