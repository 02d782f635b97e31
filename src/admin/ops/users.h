// What `hamster user list`, `disable`, `enable` and `delete` read and change. Each is a plan for
// iam::change(): pure over a view, and not for a loop.
#pragma once

#include <boost/json/array.hpp>
#include <string_view>

#include "base/result.h"
#include "iam/fault.h"
#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::admin {

// The case of the name counts. NoSuchEntity.
iam::Outcome<proto::User> user_named(const meta::View& view, std::string_view name);
// In the order of their names, with their keys.
Result<boost::json::array> list_users(const meta::View& view);
// Both: NoSuchEntity.
iam::Outcome<> plan_disabling(const meta::View& view, std::string_view name, bool disabled,
                              proto::Command* command);
// With all its keys.
iam::Outcome<> plan_deleting(const meta::View& view, std::string_view name,
                             proto::Command* command);

}  // namespace hamster::admin
