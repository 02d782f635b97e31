// Lists the buckets and object versions of another S3 store, for imports and replication. It hides
// the differences between AWS, MinIO, Ceph, Google and others: every page comes in S3's order, and
// one that is out of order is a Failure. Call these functions on the I/O loop of the Client.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "s3client/client.h"

namespace hamster::s3client {

struct ListedBuckets {
    std::vector<std::string> names = {};  // all pages, ascending
    std::string store_kind = {};          // MinIO, Garage, AWS, Ceph, Hamster; empty: not known
    std::map<std::string, std::string> created = {};  // by name, as the store says it
};
runtime::Task<Outcome<ListedBuckets>> list_buckets(Client* client);

struct ListedVersion {
    std::string key = {};
    std::string id = {};  // empty: the null version
    bool is_marker = false;
    bool is_latest = false;
    std::uint64_t modified_ms = 0;
    std::string etag = {};  // without quotes
    std::uint64_t size = 0;
    std::string storage_class = {};
    // Set by a second site (the read-only replica of a Hamster cluster) if it has moved this
    // version above versions that were made later.
    bool is_moved_up = false;
};
// Where a listing continues.
struct ListPosition {
    std::string key = {};      // if the other two are empty: after all versions of this key
    std::string version = {};  // the store's NextVersionIdMarker
    std::string token = {};    // the store's continuation token, or MinIO's extended key marker
};
struct Listing {
    std::string bucket = {};
    std::string prefix = {};
    ListPosition after = {};
    std::size_t limit = 1000;
    bool has_versions = true;  // else by ListObjectsV2, which every store has
};
// Keys ascending by their bytes, the versions and markers of a key newest first.
struct VersionPage {
    std::vector<ListedVersion> versions = {};
    bool is_truncated = false;
    ListPosition next = {};
};
// A page that makes no progress, or whose keys are out of order, is a Failure.
runtime::Task<Outcome<VersionPage>> list_versions(Client* client, Listing listing);
// Parses one page for list_versions(). Pure.
Outcome<VersionPage> parse_version_page(std::string_view body, const Listing& listing);

}  // namespace hamster::s3client
