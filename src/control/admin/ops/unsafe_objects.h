// The admin operation behind `hamster objects`, which lists the object versions that cannot be
// read, or are at risk: unreadable if one more shard is lost. Each call scans one page of all
// versions in the cluster and returns those that match, so a page may be empty and still have a
// next one. Clients continue until `next` is null.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/states.h"
#include "admin/ops/wire_text.h"

namespace hamster::admin {

// A position in the list of all versions.
struct ObjectCursor {
    std::string bucket{};
    std::string key{};
    std::string version{};
    Fields fields() {
        return {
            {"bucket", &bucket, kRequired},
            {"key", &key, "The key at which the page ended. Send it back unchanged.", kRequired},
            {"version", &version, "The version at which the page ended. Send it back unchanged.",
             kRequired}};
    }
};

struct UnsafeRequest {
    bool at_risk = false;
    bool lost = false;
    std::optional<ObjectCursor> after{};
    Fields fields() {
        return {{"at_risk", &at_risk, "List the versions that are at risk."},
                {"lost", &lost, "List the versions that cannot be read."},
                {"after", &after}};
    }
};
struct UnsafeObject {
    std::string bucket{};
    std::string key{};
    std::string version_id{};
    bool latest = false;
    std::uint64_t size = 0;
    OpenEnum<ObjectState> state{};
    std::optional<std::string> accepted{};
    std::string modified{};
    Fields fields() {
        return {{"bucket", &bucket},
                {"key", &key, "The key of the object."},
                {"version_id", &version_id},
                {"latest", &latest, "It is the current version of its key."},
                {"size", &size, "The size of the version in bytes."},
                {"state", &state, "What is wrong with the version."},
                {"accepted", &accepted, "When the operator accepted the loss."},
                {"modified", &modified, "Of a lost version: when it was written.", kIfSet}};
    }
};
struct UnsafePage {
    std::vector<UnsafeObject> objects{};
    std::optional<ObjectCursor> next{};
    Fields fields() {
        return {{"objects", &objects, "The versions of this page.", kRequired,
                 "the node's answer names no objects"},
                {"next", &next, kOrNull}};
    }
};
runtime::Task<Result<UnsafePage>> list_unsafe_objects(RepairCall* node, UnsafeRequest request);

std::vector<Operation> unsafe_objects_operations();

}  // namespace hamster::admin
