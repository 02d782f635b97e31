// The operations of a second site about its versions: what only it has, and what may happen to them
// without asking.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"

namespace hamster::admin {

struct OnlyHereQuery {
    std::string bucket{};  // empty: all
    std::string after{};   // `next` of the page before
    Fields fields() { return {{"bucket", &bucket}, {"after", &after, kOrNull}}; }
};
struct OnlyHereVersion {
    std::string bucket{};
    std::string key{};
    std::string version_id{};
    std::string modified{};
    std::uint64_t size = 0;
    bool is_marker = false;
    bool is_current = false;  // so clients get something else here than at the first site
    Fields fields() {
        return {{"bucket", &bucket},        {"key", &key},   {"version_id", &version_id},
                {"modified", &modified},    {"size", &size}, {"is_marker", &is_marker},
                {"is_current", &is_current}};
    }
};
struct OnlyHere {
    std::uint64_t total = 0;                  // of all pages
    std::vector<OnlyHereVersion> versions{};  // a page can be empty although more follow
    std::string next{};                       // empty: this is the end
    Fields fields() { return {{"total", &total}, {"versions", &versions}, {"next", &next}}; }
};
// Until the first site has sent all that it owes, it also names versions that both have.
runtime::Task<Result<OnlyHere>> list_only_here(Call* node, OnlyHereQuery request);

// It holds until the pairing ends.
struct SiteAllowance {
    std::string bucket{};
    // These three follow without consent.
    bool unlocks = false;
    bool tags = false;
    bool public_acls = false;
    bool deletes = false;  // this site's own users may delete versions and the bucket
    Fields fields() {
        return {{"bucket", &bucket, kRequired},
                {"unlocks", &unlocks},
                {"tags", &tags},
                {"public_acls", &public_acls},
                {"deletes", &deletes}};
    }
};
// Sets all four anew.
runtime::Task<Result<SiteAllowance>> allow_at_site(Call* node, SiteAllowance request);

struct SiteAllowances {
    std::vector<SiteAllowance> buckets{};  // in name order; only those that allow something
    Fields fields() { return {{"buckets", &buckets}}; }
};
runtime::Task<Result<SiteAllowances>> list_site_allowances(Call* node, Nothing request);

}  // namespace hamster::admin
