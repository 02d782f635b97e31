// Admin operations on which new objects are compressed. Without a bucket they mean the cluster.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "admin/call.h"
#include "admin/fields.h"
#include "runtime/task.h"

namespace hamster::admin {

struct CompressionState {
    std::optional<std::string> bucket{};
    std::string mode{};  // in force
    bool follows_cluster = false;
    std::string cluster_mode{};
    bool encrypts = false;
    Fields fields() {
        return {{"bucket", &bucket},
                {"mode", &mode},
                {"follows_cluster", &follows_cluster},
                {"cluster_mode", &cluster_mode},
                {"encrypts", &encrypts}};
    }
};

struct CompressionQuery {
    std::optional<std::string> bucket{};
    Fields fields() { return {{"bucket", &bucket}}; }
};
runtime::Task<Result<CompressionState>> get_compression(KeysCall* node, CompressionQuery request);

struct CompressionRequest {
    static constexpr std::string_view kModes[] = {"on", "off", "also-encrypted", "default"};
    std::optional<std::string> bucket{};
    std::string mode{};
    Fields fields() {
        return {{"bucket", &bucket}, Field("mode", &mode, kRequired).one_of(kModes)};
    }
};
runtime::Task<Result<CompressionState>> set_compression(KeysCall* node, CompressionRequest request);

}  // namespace hamster::admin
