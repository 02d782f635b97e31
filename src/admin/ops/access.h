// Users, policies, groups and OpenID providers, by the same rules as the IAM API:
//
//   GET  /v1/users, /v1/policies, /v1/groups, /v1/providers
//   POST /v1/users/disable|enable|delete  {"name"}
//   POST /v1/policies/put            {"name", "document"}
//   POST /v1/policies/attach|detach  {"name", and "user" or "group"}
//   POST /v1/policies/test           {"user", "action", "resource", "context": [[KEY, VALUE]]}
//   POST /v1/groups/create           {"name"}
//   POST /v1/groups/add|remove       {"name", "user"}
//   POST /v1/providers/put           {"name": URL, "audiences": [...], "keys"}
//   POST /v1/policies|groups|providers/delete  {"name"}
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "iam/keys.h"
#include "meta/group.h"
#include "runtime/world.h"

namespace hamster::admin {

std::vector<std::string_view> access_reads();
std::vector<std::string_view> access_changes();  // those with a body
bool is_about_access(std::string_view path);
// `path` is one of them. The rows are read on `pool`.
runtime::Task<Result<std::string>> perform_on_access(meta::Group* group,
                                                     runtime::BlockingPool* pool,
                                                     iam::KeyMaker keys, std::string path,
                                                     boost::json::object body);

}  // namespace hamster::admin
