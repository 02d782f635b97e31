#include "admin/ops/settings.h"

#include <boost/json/serialize.hpp>
#include <string_view>
#include <utility>

#include "s3/ops/bucket/bucket_ownership.h"

namespace hamster::admin {

using runtime::Task;
namespace json = boost::json;

namespace {

constexpr std::string_view kOwnership = "default-object-ownership";
constexpr std::string_view kBlock = "block-public-access";

std::string to_json(const proto::ClusterSettings& settings) {
    return json::serialize(
        json::object{{kOwnership, s3::ops::name_of_ownership(settings.new_buckets())},
                     {kBlock, settings.blocks_public_access() ? "on" : "off"}});
}

Result<void> change(proto::ClusterSettings& settings, std::string_view name,
                    std::string_view value) {
    if (name == kOwnership) {
        const auto rule = s3::ops::parse_ownership(value);
        if (!rule) {
            return fail(Code::kInvalid,
                        "it is BucketOwnerEnforced, BucketOwnerPreferred or ObjectWriter");
        }
        settings.set_new_buckets(*rule);
        return {};
    }
    if (name == kBlock) {
        if (value != "on" && value != "off") return fail(Code::kInvalid, "it is on or off");
        settings.set_blocks_public_access(value == "on");
        return {};
    }
    return fail(Code::kInvalid,
                "the settings are default-object-ownership and block-public-access");
}

}  // namespace

Task<Result<std::string>> show_settings(meta::Group* group) {
    auto viewed = co_await group->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(const proto::ClusterSettings settings, view.settings());
    co_return to_json(settings);
}

Task<Result<std::string>> change_setting(meta::Group* group, json::object body) {
    const auto text = [&body](std::string_view name) {
        const json::value* value = body.if_contains(name);
        return value != nullptr && value->is_string() ? std::string(value->get_string())
                                                      : std::string();
    };
    constexpr int kTries = 64;  // of those who try at once, one succeeds each time
    for (int tried = 1;; ++tried) {
        auto viewed = co_await group->view();
        CO_TRY_ASSIGN(const meta::View view, viewed);
        CO_TRY_ASSIGN(proto::ClusterSettings settings, view.settings());
        CO_TRY_ASSIGN(const proto::Level level, view.level());
        proto::Command command;
        proto::SetClusterSettings& set = *command.mutable_set_cluster_settings();
        if (level.level() >= meta::kGuardsChangesFrom) *set.mutable_instead_of() = settings;
        CO_TRY(change(settings, text("name"), text("value")));
        *set.mutable_settings() = settings;
        auto proposed = co_await group->propose(std::move(command));
        CO_TRY_ASSIGN(const proto::Answer answer, proposed);
        if (answer.status() == proto::Answer::OK) co_return to_json(settings);
        if (answer.status() != proto::Answer::SETTING_CHANGED || tried == kTries) {
            co_return fail(Code::kConflict, answer.detail());
        }
    }
}

}  // namespace hamster::admin
