// What is left of a lasting key that was deleted (docs/adr/0107).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "meta/view/view.h"

namespace hamster::meta {

// `index`: of the command that has deleted it.
std::string deleted_key_row(std::string_view access_key_id, base::LogIndex index);

// All that had this id, with their users and sealed secrets.
Result<std::vector<proto::Credential>> deleted_keys(const View& view,
                                                    std::string_view access_key_id);
// The ids of all deleted keys that a key has made, by the id of that one. Not for a loop.
Result<std::multimap<std::string, std::string>> deleted_keys_by_maker(const View& view);

}  // namespace hamster::meta
