// Admin operations on remotes: the other stores to which buckets can be replicated. No answer has
// the secret key.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/operation.h"

namespace hamster::meta {
class View;
}
namespace hamster::proto {
class Remote;
}
namespace hamster::transfer {
struct Context;
}

namespace hamster::admin {

// kInvalid. The error does not quote it: it may be a URL in the wrong place.
Result<void> check_remote_name(std::string_view name);
// kConflict until the cluster has the level.
Result<void> needs_replication_level(const meta::View& view);
Result<void> needs_level_of_sites(const meta::View& view, std::string_view what);
// kNotFound
Result<proto::Remote> find_remote(const meta::View& view, std::string_view name);

struct RemoteInfo {
    std::string name{};
    std::string url{};
    std::string region{};  // empty: the store is asked
    bool virtual_hosted = false;
    bool has_ca = false;
    std::string access_key_id{};
    std::uint64_t bytes_per_second = 0;  // 0: no limit
    std::string created{};
    std::uint64_t links = 0;
    std::vector<std::string> accepted{};  // differences that are no faults
    Fields fields() {
        return {{"name", &name},
                {"url", &url},
                {"region", &region},
                {"virtual_hosted", &virtual_hosted},
                {"has_ca", &has_ca},
                {"access_key_id", &access_key_id},
                {"bytes_per_second", &bytes_per_second},
                {"created", &created},
                {"links", &links},
                {"accepted", &accepted}};
    }
};
struct RemoteList {
    std::vector<RemoteInfo> remotes{};
    Fields fields() { return {{"remotes", &remotes}}; }
};
runtime::Task<Result<RemoteList>> list_remotes(TransferCall* node, Nothing request);

std::span<const std::string_view> acceptable_of_remotes();  // and `none`
// What is left out stays as it is; an empty text takes it away. The key pair does not follow the
// URL to another server: it must be given again.
struct RemoteRequest {
    using Listed = RemoteInfo;
    std::string name{};
    std::optional<std::string> url{};  // a wrong one may hold a password
    std::optional<std::string> access_key_id{};
    std::optional<std::string> secret_access_key{};
    std::optional<std::string> region{};
    std::optional<std::string> ca{};  // PEM; the wrong file may hold a key
    std::optional<bool> virtual_hosted{};
    std::optional<std::uint64_t> bytes_per_second{};
    std::optional<std::string> session_token{};  // of temporary keys; only together with them
    // They are added to those that are accepted. `none` first takes those away.
    std::optional<std::vector<std::string>> accept{};
    Caller caller = nullptr;
    Fields fields() {
        return {{"name", &name, kRequired},
                {"url", &url, kSecret | kUrl},
                {"access_key_id", &access_key_id},
                {"secret_access_key", &secret_access_key, kSecret},
                {"region", &region},
                {"ca", &ca, kSecret},
                {"virtual_hosted", &virtual_hosted},
                {"bytes_per_second", &bytes_per_second},
                Field("accept", &accept).one_of(acceptable_of_remotes()),
                {"session_token", &session_token, kSecret}};
    }
};
// All of the request but its name and its key pair. kInvalid.
Result<void> set_remote_address(const RemoteRequest& request, proto::Remote* remote);

struct SavedRemote {
    std::string name{};
    std::string shown_url{};
    std::string warning{};  // it is saved, but does not answer, or refuses the key pair
    Fields fields() { return {{"name", &name}, {"shown_url", &shown_url}, {"warning", &warning}}; }
};
runtime::Task<Result<SavedRemote>> add_remote(TransferCall* node, RemoteRequest request);
runtime::Task<Result<SavedRemote>> set_remote(TransferCall* node, RemoteRequest request);
// The command of either; without a body if the remote is so already. Any thread.
Result<proto::Command> plan_remote(const meta::View& view, const transfer::Context& context,
                                   RemoteRequest request, bool* changes_secret);

struct RemoteName {
    using Listed = RemoteInfo;
    std::string name{};
    Fields fields() { return {{"name", &name, kRequired}}; }
};
runtime::Task<Result<Nothing>> remove_remote(TransferCall* node, RemoteName request);

}  // namespace hamster::admin
