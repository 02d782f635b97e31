// Lists the buckets and versions of another store. The loop of the client.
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
    std::string id = {};  // empty: null
    bool is_marker = false;
    bool is_latest = false;
    std::uint64_t modified_ms = 0;
    std::string etag = {};  // without quotes
    std::uint64_t size = 0;
    std::string storage_class = {};
    bool is_moved_up = false;  // by a second site, past versions that were made later
};
struct ListPosition {
    std::string key = {};      // alone: behind all versions of this key
    std::string version = {};  // as the store has said it
    std::string token = {};    // the same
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
// A page that does not get further, or whose keys are out of order, is a Failure.
runtime::Task<Outcome<VersionPage>> list_versions(Client* client, Listing listing);
// Its pure half.
Outcome<VersionPage> versions_in(std::string_view body, const Listing& listing);

}  // namespace hamster::s3client
