// The record of what was done about lost versions, as `objects -lost` and `retention report` end
// with it.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <iosfwd>
#include <string>

#include "base/result.h"

namespace hamster::cli {

enum class LossForm : std::uint8_t {
    kText,
    kJson,  // one more field of an object, with its comma in front
    kCsv,   // rows with the columns of `retention report`
};

// Of one bucket; empty: of all. Nothing if there is no record. One page at a time comes and goes.
Result<void> print_loss_records(const std::string& data_dir, const std::string& bucket,
                                LossForm form, std::ostream& out);

// BUCKET/KEY  version ID
std::string version_label(const boost::json::object& version);

}  // namespace hamster::cli
