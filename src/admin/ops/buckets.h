// The admin operations that create, list and delete buckets, so that a new store can be set up
// without an S3 client.
//
// They do what S3's CreateBucket and DeleteBucket do. A caller over the network needs the admin
// action, and also the S3 permission for the same change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"
#include "runtime/task.h"

namespace hamster::admin {

struct BucketInfo {
    static constexpr std::string_view kVersionings[] = {"off", "on", "suspended"};
    std::string name{};
    std::string owner{};
    std::string created{};
    std::string versioning{};
    bool object_lock = false;
    std::uint64_t objects = 0;
    std::uint64_t versions = 0;
    std::uint64_t bytes = 0;
    std::vector<std::string> settings{};
    Fields fields() {
        return {{"name", &name},
                {"owner", &owner},
                {"created", &created},
                Field("versioning", &versioning).one_of(kVersionings),
                {"object_lock", &object_lock},
                {"objects", &objects},
                {"versions", &versions},
                {"bytes", &bytes},
                {"settings", &settings}};
    }
};

// A page of buckets, with the endpoint and region that an application needs to reach them.
struct BucketPage {
    std::vector<BucketInfo> buckets{};
    std::optional<std::string> next{};
    std::string endpoint{};
    std::string region{};
    Fields fields() {
        return {{"buckets", &buckets},
                {"next", &next, kOrNull},
                {"endpoint", &endpoint},
                {"region", &region}};
    }
};

struct BucketPageRequest {
    std::optional<std::string> bucket{};
    std::optional<std::string> after{};
    Fields fields() { return {{"bucket", &bucket}, {"after", &after}}; }
};
// In name order.
runtime::Task<Result<BucketPage>> list_buckets(Call* node, BucketPageRequest request);

struct NewBucketRequest {
    std::string bucket{};
    std::optional<std::string> owner{};
    std::optional<bool> versioning{};
    bool object_lock = false;
    bool dry_run = false;
    Fields fields() {
        return {{"bucket", &bucket, kRequired},
                {"owner", &owner},
                {"versioning", &versioning},
                {"object_lock", &object_lock, kIfSet},
                {"dry_run", &dry_run, kIfSet}};
    }
};
// The page has the new bucket; after a dry run, none.
runtime::Task<Result<BucketPage>> create_bucket(Call* node, NewBucketRequest request);

struct BucketToDelete {
    std::string bucket{};
    Fields fields() { return {{"bucket", &bucket, kRequired}}; }
};
// Only a bucket without any version is deleted.
runtime::Task<Result<Nothing>> delete_bucket(Call* node, BucketToDelete request);

}  // namespace hamster::admin
