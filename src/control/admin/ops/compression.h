// The admin operations that show and set whether new objects are compressed. The mode is set for
// one bucket or, if the request names no bucket, as the cluster's default. The mode "on" leaves
// encrypted objects uncompressed, "also-encrypted" includes them, and "default" makes a bucket use
// the cluster's mode.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"
#include "admin/operation.h"
#include "runtime/task.h"

namespace hamster::admin {

struct CompressionState {
    std::optional<std::string> bucket{};
    std::string mode{};
    bool follows_cluster = false;
    std::string cluster_mode{};
    bool encrypts = false;
    Fields fields() {
        return {
            {"bucket", &bucket, "The bucket. Without this field: the cluster."},
            Field("mode", &mode, "What holds for new objects.").values("off|on|also-encrypted"),
            {"follows_cluster", &follows_cluster, "The bucket has no choice of its own."},
            Field("cluster_mode", &cluster_mode,
                  "What holds for buckets without a choice of their own.")
                .values("off|on|also-encrypted"),
            {"encrypts", &encrypts, "New objects are encrypted here, so `on` compresses none."}};
    }
};

struct CompressionQuery {
    std::optional<std::string> bucket{};
    Fields fields() {
        return {{"bucket", &bucket, "The bucket. Without this field: the cluster."}};
    }
};
runtime::Task<Result<CompressionState>> get_compression(KeysCall* node, CompressionQuery request);

struct CompressionRequest {
    static constexpr std::string_view kModes[] = {"on", "off", "also-encrypted", "default"};
    std::optional<std::string> bucket{};
    std::string mode{};
    Fields fields() {
        return {
            {"bucket", &bucket, "The bucket. Without this field: the cluster."},
            Field(
                "mode", &mode,
                "`on` leaves encrypted objects out. With `default`, a bucket follows the cluster.",
                kRequired)
                .one_of(kModes)};
    }
};
runtime::Task<Result<CompressionState>> set_compression(KeysCall* node, CompressionRequest request);

std::vector<Operation> compression_operations();

}  // namespace hamster::admin
