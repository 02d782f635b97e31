// Settings of the whole cluster:
//
//   GET  /v1/settings
//   POST /v1/settings/set {"name": "default-object-ownership", "value": "ObjectWriter"}
//
// Both answer all settings as they are then.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "meta/group.h"
#include "runtime/world.h"

namespace hamster::admin {

runtime::Task<Result<std::string>> show_settings(meta::Group* group);
runtime::Task<Result<std::string>> change_setting(meta::Group* group, boost::json::object body);

}  // namespace hamster::admin
