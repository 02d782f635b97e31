#include "admin/ops/settings.h"

#include <utility>

#include "admin/backend.h"
#include "s3/ops/bucket/bucket_ownership.h"

namespace hamster::admin {

using runtime::Task;

namespace {

Settings shown_settings(const proto::ClusterSettings& settings) {
    return {.ownership = std::string(s3::ops::name_of_ownership(settings.new_buckets())),
            .block_public_access = settings.blocks_public_access() ? "on" : "off"};
}

Result<void> change_setting(proto::ClusterSettings& settings, std::string_view name,
                            std::string_view value) {
    if (name == kOwnershipSetting) {
        const auto rule = s3::ops::parse_ownership(value);
        if (!rule) {
            return fail(Code::kInvalid,
                        "it is BucketOwnerEnforced, BucketOwnerPreferred or ObjectWriter");
        }
        settings.set_new_buckets(*rule);
        return {};
    }
    if (name == kBlockSetting) {
        if (value != "on" && value != "off") return fail(Code::kInvalid, "it is on or off");
        settings.set_blocks_public_access(value == "on");
        return {};
    }
    return fail(Code::kInvalid,
                "the settings are default-object-ownership and block-public-access");
}

}  // namespace

Task<Result<Settings>> get_settings(Backend* node, Nothing /*request*/) {
    auto viewed = co_await node->metadata->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(const proto::ClusterSettings settings, view.settings());
    co_return shown_settings(settings);
}

Task<Result<Settings>> set_setting(Backend* node, SettingRequest request) {
    constexpr int kTries = 64;  // of those who try at once, one succeeds each time
    for (int tried = 1;; ++tried) {
        auto viewed = co_await node->metadata->view();
        CO_TRY_ASSIGN(const meta::View view, viewed);
        CO_TRY_ASSIGN(proto::ClusterSettings settings, view.settings());
        CO_TRY_ASSIGN(const proto::Level level, view.level());
        proto::Command command;
        proto::SetClusterSettings& set = *command.mutable_set_cluster_settings();
        if (level.level() >= meta::kGuardsChangesFrom) *set.mutable_instead_of() = settings;
        CO_TRY(change_setting(settings, request.name, request.value));
        *set.mutable_settings() = settings;
        auto proposed = co_await node->metadata->propose(std::move(command));
        CO_TRY_ASSIGN(const proto::Answer answer, proposed);
        if (answer.status() == proto::Answer::OK) co_return shown_settings(settings);
        if (answer.status() != proto::Answer::SETTING_CHANGED || tried == kTries) {
            co_return fail(Code::kConflict, answer.detail());
        }
    }
}

}  // namespace hamster::admin
