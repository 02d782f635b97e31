// A version as a client sees it, and the one comparison of two. Import and replication gather the
// facts; what counts as equal, and the words for a difference, stand here. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "proto/records.pb.h"
#include "s3client/listings.h"

namespace hamster::transfer {

// nullopt always means "not known". A version without tags has an empty set, and so on. Of a delete
// marker only the date counts. A new property is a member here, and a line in compare_versions().
struct SeenVersion {
    using Pairs = std::multiset<std::pair<std::string, std::string>>;
    struct Retention {
        proto::RetentionMode mode = proto::RETENTION_NONE;
        std::uint64_t until_ms = 0;
    };

    bool is_marker = false;
    std::optional<std::uint64_t> modified_ms = {};
    std::optional<std::string> etag = {};
    std::optional<std::uint64_t> size = {};
    std::optional<std::string> content_type = {};
    std::optional<std::string> cache_control = {};
    std::optional<std::string> content_disposition = {};
    std::optional<std::string> content_encoding = {};
    std::optional<std::string> content_language = {};
    std::optional<std::string> expires = {};
    std::optional<std::string> website_redirect = {};
    std::optional<std::string> storage_class = {};
    std::optional<Pairs> user_metadata = {};
    std::optional<Pairs> tags = {};
    std::optional<Retention> retention = {};
    std::optional<bool> is_held = {};
    // These three by see_protection().
    std::optional<bool> is_encrypted = {};
    std::optional<std::string> key_name = {};  // empty: the store's own key, or none
    std::optional<Pairs> grants = {};          // to whom, and what
};

// Date, ETag and size.
SeenVersion seen_in_listing(const s3client::ListedVersion& listed);
// All of it, as HEAD shows it: so the date has whole seconds.
SeenVersion seen_in_full(const proto::Version& version);
// Adds its encryption and its ACL, which must be those that count for clients.
void see_protection(const proto::Version& version, SeenVersion* seen);

// The lists name properties, for people.
struct VersionComparison {
    enum class Verdict : std::uint8_t { kEqual, kLockedMore, kUnchecked, kDifferent };

    std::vector<std::string> different = {};
    std::vector<std::string> unchecked = {};
    std::vector<std::string> locked_more = {};

    // The copy has another place among the versions of its key. Only the caller sees those.
    void add_wrong_order() { different.emplace_back("order"); }
    // The worst that applies.
    [[nodiscard]] Verdict verdict() const;
    [[nodiscard]] bool is_equal() const { return verdict() == Verdict::kEqual; }
    // Says the verdict; empty if they are equal. Who reads it may have no right to read the object,
    // so it quotes no ETag, header or tag.
    [[nodiscard]] std::string text() const;
};

// The copy must have all that is known of the original. If that is not known of the copy, it is
// unchecked, and they are not equal. A lock of the copy may be longer. The copy may be encrypted
// where the original is not, and may grant less.
VersionComparison compare_versions(const SeenVersion& original, const SeenVersion& copy);

}  // namespace hamster::transfer
