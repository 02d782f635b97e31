// The admin operations that show and set whether new objects are compressed. The mode is set for
// one bucket or, if the request names no bucket, as the cluster's default. The mode "on" leaves
// encrypted objects uncompressed, "also-encrypted" includes them, and "default" makes a bucket use
// the cluster's mode.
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
    std::string mode{};            // the effective mode
    bool follows_cluster = false;  // the bucket has no mode of its own
    std::string cluster_mode{};
    bool encrypts = false;  // new objects are encrypted, so "on" compresses none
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
