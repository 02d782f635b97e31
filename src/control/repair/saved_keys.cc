#include "repair/saved_keys.h"

#include <fmt/format.h>

#include <array>
#include <optional>
#include <set>
#include <utility>

#include "base/reason.h"
#include "cluster/trust/secret_file.h"
#include "cluster/trust/trust.h"
#include "node/data_dir.h"
#include "node/spares.h"

namespace hamster::repair {

using runtime::Task;

namespace {

constexpr std::size_t kMostKeyFileBytes = 1U << 20U;
constexpr std::array kCredentialFiles{cluster::kNodeKeyFile, cluster::kNodeCertificateFile,
                                      cluster::kCaFile};

// Whose files a directory has, as far as the intact ones tell.
struct KeyOwner {
    std::optional<base::ClusterId> cluster;
    std::optional<base::NodeId> node;
};

Task<std::string> key_file_or_empty(runtime::Disk* disk, std::string_view name) {
    auto text = co_await runtime::read_file(disk, std::string(name), kMostKeyFileBytes);
    co_return std::move(text).value_or("");
}

Task<KeyOwner> owner_by_certificates(runtime::Disk* disk) {
    const std::string ca_text = co_await key_file_or_empty(disk, cluster::kCaFile);
    const std::string node_text = co_await key_file_or_empty(disk, cluster::kNodeCertificateFile);
    const auto ca = crypto::Certificate::from_pem(ca_text).and_then(crypto::ClusterCa::from);
    if (!ca) co_return KeyOwner{};
    KeyOwner owner{ca->cluster(), std::nullopt};
    const auto certificate = crypto::Certificate::from_pem(node_text);
    if (!certificate) co_return owner;
    const auto verified = crypto::verify_issued_by(*ca, *certificate);
    if (!verified) co_return owner;
    if (const auto identity = verified->at(verified->first_ms())) owner.node = identity->node;
    co_return owner;
}

Task<KeyOwner> owner_of_keys(runtime::Disk* disk) {
    const std::string format = co_await key_file_or_empty(disk, node::kFormatFile);
    const auto identity = node::parse_identity(format);
    if (identity) co_return KeyOwner{identity->cluster, identity->node};
    co_return co_await owner_by_certificates(disk);
}

// All members have the same cluster.secret, but two with one identity would both vote under it.
Task<Result<void>> check_owner_of_keys(runtime::Disk* own, runtime::Disk* folder,
                                       bool is_only_secret) {
    const KeyOwner ours = co_await owner_of_keys(own);
    const KeyOwner theirs = co_await owner_of_keys(folder);
    if (ours.cluster && theirs.cluster && ours.cluster != theirs.cluster) {
        co_return fail(Code::kPrecondition,
                       "the keys in this folder belong to another cluster. Name a folder with the "
                       "keys of this node");
    }
    if (is_only_secret) co_return Result<void>{};
    if (ours.node && ours.node != theirs.node) {
        co_return fail(Code::kPrecondition,
                       "the keys in this folder are not those of this node. Name the folder that "
                       "was saved on this node");
    }
    const auto known = co_await cluster::load_known_members(own);
    if (!ours.node && (!known || known->nodes_size() > 1)) {
        co_return fail(Code::kPrecondition,
                       "no intact file says which member of its cluster this node is. Replace the "
                       "node, and keep its disks until that is complete");
    }
    co_return Result<void>{};
}

Task<bool> is_faulty_key_file(runtime::Disk* disk, std::string name) {
    if (name != cluster::kSecretFile)
        co_return co_await node::is_faulty_identity_file(disk, std::move(name));
    const auto secret = co_await cluster::read_secret_file(disk, std::move(name));
    co_return !secret;
}

Task<std::set<std::string>> key_files_to_replace(runtime::Disk* own) {
    std::set<std::string> names;
    for (const std::string_view name : kCredentialFiles) {
        const bool is_faulty = co_await is_faulty_key_file(own, std::string(name));
        if (!is_faulty) continue;
        for (const std::string_view each : kCredentialFiles) names.emplace(each);
    }
    constexpr std::array kOthers{node::kFormatFile, cluster::kOtherCaFile, cluster::kSecretFile};
    for (const std::string_view name : kOthers) {
        const bool is_faulty = co_await is_faulty_key_file(own, std::string(name));
        if (is_faulty) names.emplace(name);
    }
    if (names.empty()) names.emplace(cluster::kSecretFile);
    co_return names;
}

// A secret that the node refuses may still be the only key to older metadata. So the one that an
// earlier attempt has set aside stays, in front of the next.
Task<Result<void>> restore_saved_secret(runtime::Disk* own, std::string content) {
    const std::string name(cluster::kSecretFile);
    const std::string aside = name + ".damaged";
    const std::string earlier = co_await key_file_or_empty(own, aside);
    const std::string present = co_await key_file_or_empty(own, name);
    if (earlier.empty())
        co_return co_await node::replace_damaged_file(own, name, std::move(content));
    CO_TRY(co_await runtime::write_file(own, aside, earlier + present));
    co_return co_await runtime::write_file(own, name, std::move(content));
}

}  // namespace

Task<Result<SavedKeys>> choose_saved_keys(runtime::Disk* own, runtime::Disk* folder) {
    // This restores what the node's own spare copies still have.
    const auto claimed = co_await node::claim_data_dir(own);
    if (!claimed && claimed.error().reason != Reason::kIdentityDamaged &&
        claimed.error().code != Code::kIo)
        co_return std::unexpected(claimed.error());
    CO_TRY(own->lock(std::string(node::kLockFile)));
    const std::set<std::string> names = co_await key_files_to_replace(own);
    SavedKeys keys;
    for (const std::string& name : names) {
        const bool is_faulty = co_await is_faulty_key_file(folder, name);
        std::string saved = co_await key_file_or_empty(folder, name);
        if (is_faulty || saved.empty()) {
            co_return fail(Code::kPrecondition,
                           fmt::format("this folder has no intact {}. Name the folder into which "
                                       "you have unpacked the saved keys of this node",
                                       name));
        }
        const std::string present = co_await key_file_or_empty(own, name);
        if (saved != present) keys[name] = std::move(saved);
    }
    const bool is_only_secret = names.size() == 1 && *names.begin() == cluster::kSecretFile;
    CO_TRY(co_await check_owner_of_keys(own, folder, is_only_secret));
    if (keys.empty()) {
        co_return fail(Code::kPrecondition,
                       "the files in this folder are those that the node has already. Name a "
                       "folder that was saved at another time");
    }
    co_return keys;
}

Task<Result<void>> restore_saved_keys(runtime::Disk* own, SavedKeys keys) {
    for (auto& [name, content] : keys) {
        auto restoring = name == cluster::kSecretFile
                             ? restore_saved_secret(own, std::move(content))
                             : node::replace_damaged_file(own, name, std::move(content));
        CO_TRY(co_await std::move(restoring));
    }
    co_return Result<void>{};
}

}  // namespace hamster::repair
