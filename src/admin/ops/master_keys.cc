#include "admin/ops/master_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <map>
#include <utility>

#include "base/encoding.h"
#include "keys/key_ring.h"
#include "s3/ops/encryption.h"

namespace hamster::admin {

using runtime::Task;
namespace json = boost::json;

namespace {

constexpr std::string_view kPath = "/v1/master-keys/";

// The versions that other nodes cannot open, by name and number: which node says so.
using LockedElsewhere = std::map<std::pair<std::string, std::uint32_t>, std::string>;

// As far as the leader can tell.
Task<LockedElsewhere> locked_elsewhere(cluster::Cluster* cluster) {
    LockedElsewhere out;
    const auto status = co_await cluster->keeper().status();
    const proto::Node* const self = cluster->self();
    if (!status || self == nullptr) co_return out;
    for (const auto& member : status->members()) {
        if (!member.is_reachable() || member.node().node_id() == self->node_id()) continue;
        for (const auto& locked : member.health().locked_versions()) {
            out.emplace(std::pair(locked.name(), locked.version()),
                        fmt::format("{} cannot open version {} of it, see `hamster status`",
                                    member.node().name(), locked.version()));
        }
    }
    co_return out;
}

json::object to_json(const proto::MasterKey& key, const keys::KeySurvey& here,
                     const LockedElsewhere& elsewhere) {
    std::uint64_t all = 0;
    std::uint64_t locked_bodies = 0;
    std::uint32_t locked_version = 0;
    std::string locked;
    for (const auto& version : key.versions()) {
        all += version.bodies();
        const keys::LockedVersion* const own = here.find(key.name(), version.number());
        const auto other = elsewhere.find({key.name(), version.number()});
        if (own == nullptr && other == elsewhere.end()) continue;
        locked = own != nullptr ? own->why : other->second;
        locked_version = version.number();
        locked_bodies += version.bodies();
    }
    const bool needs_old = std::ranges::find(here.under_old, key.name()) != here.under_old.end();
    const auto& newest = *key.versions().rbegin();
    return {{"name", key.name()},
            {"created", base::iso8601(newest.created_ms())},
            {"version", newest.number()},
            {"disabled", key.disabled()},
            {"objects", all},
            {"waiting", all - newest.bodies()},
            {"rotating", key.versions_size() > 1},
            {"kept_by", newest.outside().empty() ? "cluster.secret" : newest.outside()},
            {"needs_old_master_key", needs_old},
            {"locked", locked},
            {"locked_version", locked_version},
            {"locked_objects", locked_bodies}};
}

// Not for a loop.
Result<std::string> list_keys(const meta::View& view, const keys::KeyRing& ring,
                              const LockedElsewhere& elsewhere) {
    TRY_ASSIGN(const auto keys, view.master_keys());
    TRY_ASSIGN(const keys::KeySurvey here, ring.survey(view));
    json::array out;
    for (const proto::MasterKey& key : keys) {
        if (!key.versions().empty()) out.push_back(to_json(key, here, elsewhere));
    }
    return json::serialize(json::object{{"keys", std::move(out)}});
}

Result<void> check_name(const std::string& name) {
    const bool is_fine = s3::ops::is_key_id(name) && s3::ops::master_of(name) == name;
    if (is_fine && name.size() <= 64) return {};
    return fail(Code::kInvalid,
                "the name of a key has 1 to 64 letters, digits or :/_.- and does not begin with "
                "arn:, key/ or alias/");
}

// A node that is down is not asked: it says what it lacks when it is back.
Task<Result<void>> judge_nodes(cluster::Cluster* cluster, const keys::KeyRing* ring) {
    if (ring->wrapper() == nullptr) co_return Result<void>{};
    auto asked = co_await cluster->keeper().status();
    CO_TRY_ASSIGN(const proto::ClusterStatus status, asked);
    for (const auto& member : status.members()) {
        if (!member.is_reachable()) continue;
        if (member.health().key_wrapper() != ring->wrapper()->name()) {
            co_return fail(Code::kPrecondition,
                           fmt::format("{} could not open the new key: start it with the {} first",
                                       member.node().name(), ring->wrapper()->name()));
        }
        const std::string& sample = member.health().key_sample();
        if (sample.empty() || sample == ring->wrapper()->state().sample) continue;
        const auto opened = co_await ring->try_sample(sample);
        if (opened) continue;
        co_return fail(Code::kPrecondition,
                       fmt::format("{} may not be able to open the new key: this node cannot open "
                                   "what it wraps ({}). All nodes need the same master key",
                                   member.node().name(), opened.error().context));
    }
    co_return Result<void>{};
}

// Any node may be the one that seals the bodies again. What this node lacks, its ring says.
Task<Result<void>> judge_old_versions(Backend* backend, std::string name) {
    const LockedElsewhere elsewhere = co_await locked_elsewhere(&backend->cluster());
    const meta::View view = backend->metadata().here();
    CO_TRY_ASSIGN(const auto key, view.master_key(name));
    if (!key) co_return Result<void>{};
    for (const auto& version : key->versions()) {
        const auto other = elsewhere.find({name, version.number()});
        if (other == elsewhere.end() || version.bodies() == 0) continue;
        if (!backend->key_ring().is_open(version)) continue;
        co_return fail(Code::kPrecondition,
                       fmt::format("the key cannot be rotated: {}. Start that node with the same "
                                   "-old-master-key as this one",
                                   other->second));
    }
    co_return Result<void>{};
}

}  // namespace

Task<Result<std::string>> master_keys(Backend* backend) {
    const LockedElsewhere elsewhere = co_await locked_elsewhere(&backend->cluster());
    auto viewed = co_await backend->metadata().view();
    CO_TRY(viewed);
    const keys::KeyRing* const ring = &backend->key_ring();
    auto work = [&viewed, ring, &elsewhere] { return list_keys(*viewed, *ring, elsewhere); };
    auto listed =
        co_await runtime::run_blocking(&backend->pool(), work, runtime::WorkKind::kBackground);
    co_return listed;
}

Task<Result<std::string>> change_master_key(Backend* backend, std::string path, std::string name,
                                            bool is_lost) {
    keys::KeyRing* const ring = &backend->key_ring();
    const std::string_view change = std::string_view(path).substr(kPath.size());
    if (change == "create") {
        CO_TRY(check_name(name));
    }
    if (change == "create" || change == "rotate") {
        const auto judged = co_await judge_nodes(&backend->cluster(), ring);
        CO_TRY(judged);
        if (change == "rotate" && !is_lost) {
            const auto opens = co_await judge_old_versions(backend, name);
            CO_TRY(opens);
        }
        auto task = change == "create" ? ring->create(std::move(name))
                                       : ring->rotate(std::move(name), is_lost);
        const auto done = co_await std::move(task);
        CO_TRY(done);
        co_return std::string("{}");
    }
    proto::Command command;
    command.mutable_disable_master_key()->set_name(name);
    command.mutable_disable_master_key()->set_disabled(change == "disable");
    auto proposed = co_await backend->metadata().propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() == proto::Answer::OK) co_return std::string("{}");
    co_return fail(Code::kNotFound, answer.detail());
}

}  // namespace hamster::admin
