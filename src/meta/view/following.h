// What a second site has heard of the first one's settings and identities, what of its own rows
// follows them, and what it asks its operator (docs/formats/description.md). Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "meta/view/view.h"
#include "proto/transfer.pb.h"

namespace hamster::meta {

// At either site, `revision` grows with each change of settings and identities.
Result<proto::Following> following(const View& view);
// Whether a second site has done all that it can about the last whole description, and has counted
// the rest. It reads two rows.
Result<bool> has_followed(const View& view);

// In the order of their names, behind `after`.
Result<std::vector<proto::HeardItem>> heard_items(const View& view, const std::string& after,
                                                  std::size_t limit);
// The same with only the names and digests.
Result<std::vector<proto::HeardItem>> heard_digests(const View& view, const std::string& after,
                                                    std::size_t limit);
Result<std::optional<proto::HeardItem>> heard_item(const View& view, const std::string& name);
// These two leave out what is about a bucket.
Result<std::vector<proto::HeardItem>> heard_items_but_buckets(const View& view);
Result<std::vector<proto::Difference>> differences_but_of_buckets(const View& view);
Result<std::vector<proto::Difference>> differences_of_bucket(const View& view,
                                                             const std::string& name);
// The names of all buckets that are heard of, or have a difference.
Result<std::set<std::string>> buckets_of_first_site(const View& view);

// Follows the list of changed buckets, in views that never go back.
class BucketChanges {
  public:
    // The buckets whose settings, heard item or differences have changed. nullopt: any may have.
    Result<std::optional<std::set<std::string>>> since_last_call(const View& view);

  private:
    std::optional<std::uint64_t> seen_;  // Following.bucket_changes
    std::string pairing_;
};

// In the order of their subjects, behind `after`.
Result<std::vector<proto::Difference>> site_differences(const View& view, const std::string& after,
                                                        std::size_t limit);

// Also those of former pairings.
Result<std::vector<proto::FollowedMark>> followed_marks(const View& view);
Result<std::optional<proto::FollowedMark>> followed_mark(const View& view, std::string_view id);
// This is a second site, and the bucket, user, group, role, policy or provider with this id
// follows the first.
Result<bool> is_followed(const View& view, std::string_view id);
// The id that a bucket has where it was made first. It is the same at both sites.
Result<std::string> origin_of_bucket(const View& view, const std::string& bucket_id);

}  // namespace hamster::meta
