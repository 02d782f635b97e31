#include "admin/ops/encryption.h"

#include <utility>

#include "admin/ops/metadata_calls.h"
#include "cluster/cluster.h"
#include "keys/key_ring.h"

namespace hamster::admin {

using runtime::Task;

namespace {

Task<Result<Nothing>> set_rule(KeysCall* node, bool is_on, bool covers_existing) {
    if (is_on) {  // the objects need a key
        auto viewed = co_await node->metadata->view();
        CO_TRY_ASSIGN(meta::View view, viewed);
        auto prepared = co_await node->key_ring->prepare(std::move(view));
        CO_TRY(prepared);
    }
    proto::Command command;
    auto& rule = *command.mutable_set_encryption()->mutable_encryption();
    rule.set_is_on(is_on);
    rule.set_covers_existing(covers_existing);
    auto set = co_await commit(node, std::move(command));
    co_return set;
}

}  // namespace

Task<Result<Encryption>> set_encryption(KeysCall* node, EncryptionRequest request) {
    const std::string& what = request.action;
    const bool begins = what == "existing";
    if (what == "on" || what == "off" || begins) {
        auto set = co_await set_rule(node, what != "off", begins);
        CO_TRY(set);
        if (!begins) co_return Encryption{.on = what == "on"};
    }
    cluster::LayoutKeeper& layout = node->cluster->keeper().layout();
    if (what == "stop") {
        auto stopped = co_await layout.stop_encrypting(node->changes());
        CO_TRY(stopped);
    }
    auto task = begins ? layout.encrypt_existing(node->changes()) : layout.look_at_encryption();
    auto looked = co_await std::move(task);
    CO_TRY_ASSIGN(const cluster::Reencoding now, looked);
    auto viewed = co_await node->metadata->view();
    CO_TRY(viewed);
    CO_TRY_ASSIGN(const auto rule, viewed->encryption());
    co_return Encryption{.on = rule && rule->is_on(),
                         .running = now.is_running,
                         .left = WorkLeft{now.bytes_at_start, now.left.blobs, now.left.bytes}};
}

}  // namespace hamster::admin
