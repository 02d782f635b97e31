// The admin operations that create, list and delete buckets, so that a new store can be set up
// without an S3 client, and the one that says how often a bucket expects a write.
//
// Creating and deleting do what S3's CreateBucket and DeleteBucket do. A caller over the network
// needs the admin action, and also the S3 permission for the same change; a caller with a shell on
// a node, who uses the control socket, needs neither. A protected bucket has an undo window: the
// recent days to which it can be restored.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"
#include "admin/operation.h"
#include "admin/ops/protection.h"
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
    std::optional<UndoWindow> window{};
    std::optional<std::string> last_write{};
    std::optional<std::uint64_t> seconds_since_write{};
    std::uint64_t expected_write_seconds = 0;
    bool is_write_overdue = false;
    Fields fields() {
        return {
            {"name", &name, "The name of the bucket."},
            {"owner", &owner, "The user who owns it, or `root`."},
            {"created", &created, "When it was made."},
            Field("versioning", &versioning, "Whether it keeps noncurrent versions.")
                .one_of(kVersionings),
            {"object_lock", &object_lock, "Its versions can be locked."},
            {"objects", &objects, "The current objects."},
            {"versions", &versions, "All versions, with delete markers."},
            {"bytes", &bytes, "The size of all versions, and of uploads in progress."},
            {"settings", &settings, "The settings that it has, such as `policy` and `lifecycle`."},
            {"window", &window, "Its undo window, if it is protected."},
            {"last_write", &last_write, "When it last got an object. Absent: no write is known."},
            {"seconds_since_write", &seconds_since_write, "How long ago `last_write` was."},
            {"expected_write_seconds", &expected_write_seconds,
             "How often it expects a write. 0: it expects none."},
            {"is_write_overdue", &is_write_overdue, "The expected write has not come in time."}};
    }
};

// A page of buckets, with the endpoint and region that an application needs to reach them.
struct BucketPage {
    std::vector<BucketInfo> buckets{};
    std::optional<std::string> next{};
    std::string endpoint{};
    std::string region{};
    Fields fields() {
        return {{"buckets", &buckets, "In the order of their names."},
                {"next", &next, kOrNull},
                {"endpoint", &endpoint,
                 "Where applications reach S3: `-public-url`, or else a guess. Empty: the asked "
                 "node serves no S3."},
                {"region", &region, "The region that answers name."}};
    }
};

struct BucketPageRequest {
    std::optional<std::string> bucket{};
    std::optional<std::string> after{};
    Fields fields() { return {{"bucket", &bucket, "Only this bucket."}, {"after", &after}}; }
};
// Lists the buckets in name order.
runtime::Task<Result<BucketPage>> list_buckets(Call* node, BucketPageRequest request);

struct NewBucketRequest {
    std::string bucket{};
    std::optional<std::string> owner{};
    std::optional<bool> versioning{};
    bool object_lock = false;
    std::uint32_t protect_days = 0;
    bool dry_run = false;
    Fields fields() {
        return {
            {"bucket", &bucket, kRequired},
            {"owner", &owner, "The user who gets it. Not given: root."},
            {"versioning", &versioning,
             "It keeps noncurrent versions. Not given: only at a first site, which copies no other "
             "buckets."},
            {"object_lock", &object_lock, "Its versions can be locked. That turns versioning on.",
             kIfSet},
            {"protect_days", &protect_days,
             "It gets an undo window of so many days. That turns versioning on, and needs "
             "`admin:SetProtection`.",
             kIfSet},
            {"dry_run", &dry_run, "Change nothing, but refuse what would be refused.", kIfSet}};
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

struct ExpectedWrite {
    std::string bucket{};
    std::uint64_t every_seconds = 0;
    Fields fields() {
        return {{"bucket", &bucket, kRequired},
                {"every_seconds", &every_seconds,
                 "A longer time without a new object is an alarm. At most 366 days. 0: off.",
                 kRequired}};
    }
};
runtime::Task<Result<ExpectedWrite>> set_expected_write(AlertCall* node, ExpectedWrite request);

std::vector<Operation> buckets_operations();

}  // namespace hamster::admin
