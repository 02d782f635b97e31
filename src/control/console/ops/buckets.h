// The console's operations `buckets` and `bucket`, and their JSON messages. The first lists the
// buckets that the caller can use, even without the permission to list all buckets. The second
// describes one bucket, with hints about what the caller may do there. A fact that S3 would not
// reveal to this caller is left out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/fields.h"
#include "admin/ops/transfer/replica_consent.h"
#include "iam/fault.h"
#include "runtime/task.h"

namespace hamster::console {

struct Call;

// A bucket's usage, for callers who may list all of it. Every field but `objects` also needs the
// permission to list versions.
struct VisibleUsage {
    std::uint64_t objects = 0;
    std::optional<std::uint64_t> bytes = {};  // of all versions and uploaded parts
    std::optional<std::uint64_t> versions = {};
    std::optional<std::uint64_t> markers = {};
    std::optional<std::uint64_t> uploads = {};
    std::optional<std::uint64_t> locked_bytes = {};
    std::optional<std::uint64_t> quota_bytes = {};
    std::optional<std::uint64_t> quota_objects = {};
    admin::Fields fields() {
        return {{"objects", &objects},         {"bytes", &bytes},
                {"versions", &versions},       {"markers", &markers},
                {"uploads", &uploads},         {"locked_bytes", &locked_bytes},
                {"quota_bytes", &quota_bytes}, {"quota_objects", &quota_objects}};
    }
};

// The summary of one bucket that the page shows.
struct BucketCard {
    std::string name;
    bool may_list = false;  // the requested prefix; in a list of buckets, the whole bucket
    // Without `may_list`: the prefixes below that the caller can list, and those where the caller
    // can only read or write.
    std::vector<std::string> prefixes;
    std::vector<std::string> unlisted_prefixes;
    std::optional<std::uint64_t> created_ms;
    std::optional<std::string> versioning;  // never, enabled or suspended
    std::optional<bool> is_protected;       // it has an undo window; never false
    std::optional<bool> has_lock;
    std::optional<bool> is_public;  // some of it is open to everybody
    std::optional<VisibleUsage> usage;
    // Only for who may list all versions, because the last write may have been deleted since.
    std::optional<std::uint64_t> last_write_ms;
    std::optional<bool> is_write_overdue;  // the bucket has expected a write by now; never false
    admin::Fields fields() {
        return {{"name", &name},
                {"may_list", &may_list},
                {"prefixes", &prefixes},
                {"unlisted_prefixes", &unlisted_prefixes},
                {"created_ms", &created_ms},
                {"versioning", &versioning},
                {"is_protected", &is_protected},
                {"has_lock", &has_lock},
                {"is_public", &is_public},
                {"usage", &usage},
                {"last_write_ms", &last_write_ms},
                {"is_write_overdue", &is_write_overdue}};
    }
};

inline constexpr std::uint32_t kMostBucketsOfPage = 200;

struct BucketsRequest {
    std::string filter;  // a part of the name, in any case
    std::string cursor;
    std::uint32_t limit = 100;
    admin::Fields fields() { return {{"filter", &filter}, {"cursor", &cursor}, {"limit", &limit}}; }
};
struct BucketsPage {
    std::vector<BucketCard> buckets;
    std::optional<std::string> cursor;  // there may be more, also after an empty page
    bool sees_all = false;
    bool may_create = false;
    admin::Fields fields() {
        return {{"buckets", &buckets},
                {"cursor", &cursor},
                {"sees_all", &sees_all},
                {"may_create", &may_create}};
    }
};
runtime::Task<iam::Outcome<BucketsPage>> list_buckets(Call* call, BucketsRequest request);

struct SettingHint {
    bool read = false;
    bool write = false;
    admin::Fields fields() { return {{"read", &read}, {"write", &write}}; }
};
// Whether a plain request for an object directly below the prefix would be authorized. These are
// only hints for the page: a policy may decide otherwise for a real key or header.
struct Hints {
    bool list = false;
    bool list_versions = false;
    bool list_uploads = false;
    bool read = false;
    bool read_versions = false;
    bool write = false;
    bool remove = false;
    bool remove_versions = false;
    bool bypass_governance = false;
    bool remove_bucket = false;
    SettingHint file_tags, retention, legal_hold;
    SettingHint versioning, lock, lifecycle, encryption, cors, tags, policy, public_access;
    SettingHint notifications, replication;
    admin::Fields fields() {
        return {{"list", &list},
                {"list_versions", &list_versions},
                {"list_uploads", &list_uploads},
                {"read", &read},
                {"read_versions", &read_versions},
                {"write", &write},
                {"delete", &remove},
                {"delete_versions", &remove_versions},
                {"bypass_governance", &bypass_governance},
                {"delete_bucket", &remove_bucket},
                {"file_tags", &file_tags},
                {"retention", &retention},
                {"legal_hold", &legal_hold},
                {"versioning", &versioning},
                {"lock", &lock},
                {"lifecycle", &lifecycle},
                {"encryption", &encryption},
                {"cors", &cors},
                {"tags", &tags},
                {"policy", &policy},
                {"public_access", &public_access},
                {"notifications", &notifications},
                {"replication", &replication}};
    }
};

struct DefaultRetention {
    std::string mode;  // GOVERNANCE or COMPLIANCE
    std::optional<std::uint32_t> days = {};
    std::optional<std::uint32_t> years = {};
    admin::Fields fields() { return {{"mode", &mode}, {"days", &days}, {"years", &years}}; }
};

// The undo window of a protected bucket (the recent days to which it can be restored), for callers
// whom its deadlines concern. Except for `length_ms`, the fields are those of admin::UndoWindow.
struct VisibleWindow {
    std::uint32_t days = 0;
    std::uint64_t length_ms = 0;
    bool keeps_older = false;
    std::string earliest{};
    std::optional<std::uint32_t> next_days{};
    std::optional<std::string> next_at{};
    std::optional<std::string> erased_at{};
    admin::Fields fields() {
        return {{"days", &days},          {"length_ms", &length_ms}, {"keeps_older", &keeps_older},
                {"earliest", &earliest},  {"next_days", &next_days}, {"next_at", &next_at},
                {"erased_at", &erased_at}};
    }
};

struct BucketRequest {
    std::string bucket;
    std::string prefix;
    admin::Fields fields() { return {{"bucket", &bucket, admin::kRequired}, {"prefix", &prefix}}; }
};
struct BucketDetails {
    BucketCard card;
    std::optional<std::string> owner;
    std::optional<DefaultRetention> default_retention;
    std::optional<VisibleWindow> window;
    // Whose setting encrypts new objects: bucket, cluster or nobody. S3 reports AES256 in all three
    // cases.
    std::optional<std::string> encrypted_by;
    std::optional<admin::ReplicaConsent> replicas;  // for who may read the rules of replication
    bool is_public_here = false;  // anybody can read a new file in the folder of the prefix
    Hints may;
    admin::Fields fields() {
        return {admin::flattened(&card),
                {"owner", &owner},
                {"default_retention", &default_retention},
                {"window", &window},
                {"encrypted_by", &encrypted_by},
                {"replicas", &replicas},
                {"is_public_here", &is_public_here},
                {"may", &may}};
    }
};
// Fails with NoSuchBucket. A caller without any permission is not refused, and learns only that the
// bucket exists.
runtime::Task<iam::Outcome<BucketDetails>> describe_bucket(Call* call, BucketRequest request);

}  // namespace hamster::console
