// Prints the records of what operators did about lost object versions (those with too few shards
// left), such as accepting the loss. It fetches them from the node page by page. The output of
// `hamster objects -lost` and `hamster retention report` ends with them.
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

// Prints the records of `bucket`, or of all buckets if it is empty. Prints nothing if there are
// none.
Result<void> print_loss_records(const Args& args, const std::string& bucket, LossForm form,
                                std::ostream& out);

// BUCKET/KEY  version ID
std::string version_label(const admin::VersionName& version);

}  // namespace hamster::cli
