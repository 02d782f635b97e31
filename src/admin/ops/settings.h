// Admin operations on the settings of the whole cluster. Both answer all settings as they are
// afterwards. Changes that are made at the same time do not undo each other.
#pragma once

#include <string>
#include <string_view>

#include "admin/operation.h"

namespace hamster::admin {

inline constexpr std::string_view kOwnershipSetting = "default-object-ownership";
inline constexpr std::string_view kBlockSetting = "block-public-access";

struct Settings {
    std::string ownership;
    std::string block_public_access;  // on or off
    Fields fields() {
        return {{kOwnershipSetting, &ownership}, {kBlockSetting, &block_public_access}};
    }
};
runtime::Task<Result<Settings>> get_settings(Backend* node, Nothing request);

struct SettingRequest {
    std::string name{};
    std::string value{};
    Fields fields() { return {{"name", &name}, {"value", &value}}; }
};
runtime::Task<Result<Settings>> set_setting(Backend* node, SettingRequest request);

}  // namespace hamster::admin
