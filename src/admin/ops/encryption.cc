#include "admin/ops/encryption.h"

#include <boost/json/serialize.hpp>
#include <utility>

namespace hamster::admin {

using runtime::Task;
namespace json = boost::json;

namespace {

Task<Result<void>> set_rule(Backend* backend, bool is_on, bool covers_existing) {
    meta::Group& group = backend->metadata();
    if (is_on) {  // they need a key
        auto viewed = co_await group.view();
        CO_TRY_ASSIGN(meta::View view, viewed);
        auto prepared = co_await backend->key_ring().prepare(std::move(view));
        CO_TRY(prepared);
    }
    proto::Command command;
    auto& rule = *command.mutable_set_encryption()->mutable_encryption();
    rule.set_is_on(is_on);
    rule.set_covers_existing(covers_existing);
    auto proposed = co_await group.propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() == proto::Answer::OK) co_return Result<void>{};
    co_return fail(Code::kConflict, answer.detail());
}

Task<Result<bool>> is_on(Backend* backend) {
    auto viewed = co_await backend->metadata().view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(const auto rule, view.encryption());
    co_return rule && rule->is_on();
}

}  // namespace

Task<Result<std::string>> change_encryption(Backend* backend, json::object body) {
    const json::value* asked = body.if_contains("do");
    const std::string what =
        asked != nullptr && asked->is_string() ? std::string(asked->get_string()) : std::string();
    const bool begins = what == "existing";
    if (what == "on" || what == "off" || begins) {
        auto set = co_await set_rule(backend, what != "off", begins);
        CO_TRY(set);
        if (!begins) co_return json::serialize(json::object{{"on", what == "on"}});
    } else if (what != "look" && what != "stop") {
        co_return fail(Code::kInvalid,
                       R"(send a JSON object with "do": on, off, existing, look or stop)");
    }
    cluster::LayoutKeeper& layout = backend->cluster().keeper().layout();
    if (what == "stop") {
        auto stopped = co_await layout.stop_encrypting();
        CO_TRY(stopped);
    }
    auto task = begins ? layout.encrypt_existing() : layout.look_at_encryption();
    auto looked = co_await std::move(task);
    CO_TRY_ASSIGN(const cluster::Reencoding now, looked);
    const auto rule = co_await is_on(backend);
    CO_TRY(rule);
    co_return json::serialize(json::object{{"on", *rule},
                                           {"running", now.is_running},
                                           {"bytes_at_start", now.bytes_at_start},
                                           {"blobs_left", now.left.blobs},
                                           {"bytes_left", now.left.bytes}});
}

}  // namespace hamster::admin
