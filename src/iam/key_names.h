// The name of a lasting key says what it is for. It need not be unique, and no policy sees it. An
// empty one is none.
#pragma once

#include <string_view>

#include "iam/fault.h"
#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::iam {

inline constexpr std::size_t kMaxKeyDescriptionBytes = 1024;
bool is_key_description(std::string_view text);

bool is_key_name(std::string_view name);
// The same, and the cluster has the level for it.
Outcome<> check_key_name(const meta::View& view, std::string_view name);
// NoSuchEntity, unless it is a lasting key.
Outcome<> plan_key_name(const meta::View& view, std::string_view access_key_id,
                        std::string_view name, proto::Command* command);

}  // namespace hamster::iam
