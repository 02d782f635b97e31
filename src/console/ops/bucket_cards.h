// What one caller may know about buckets and do in them, by one view. Each fact needs the right to
// the operation of S3 that tells it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "console/ops/buckets.h"
#include "console/ops/deputy.h"
#include "console/ops/named_places.h"

namespace hamster::console {

// So many of the prefixes that policies name in a bucket are tried: to list, and to read or write.
inline constexpr std::size_t kMostPrefixesTried = 100;

class BucketCards {
  public:
    // Both outlive it. Deputy::status() must be asked after its answers.
    BucketCards(Deputy* deputy, const meta::View* view);

    [[nodiscard]] bool sees_all() const { return lists_buckets_.value_or(false); }
    // Whether ListBuckets shows it to the caller.
    [[nodiscard]] bool is_listed(const proto::Bucket& bucket) const;
    [[nodiscard]] bool may_create();
    // Where the caller's own policies allow something. A pattern of the key or the session is not
    // among them: these policies only take rights away.
    [[nodiscard]] const std::vector<NamedPlace>& leads() const { return leads_; }
    // Whether the policy or the ACL of the bucket names the caller.
    [[nodiscard]] Result<bool> names_caller(const proto::Bucket& bucket) const;

    // Only its name, and where the caller can work at or below `prefix`.
    Result<BucketCard> places_of(const proto::Bucket& bucket, const std::string& prefix);
    Result<void> add_facts(const proto::Bucket& bucket, BucketCard* card);
    Result<BucketDetails> details_of(const proto::Bucket& bucket, const std::string& prefix);

    // How often the authorizer was asked.
    [[nodiscard]] std::size_t questions() const { return questions_; }

  private:
    bool may(const S3Request& request);
    bool may_read(const proto::Bucket& bucket, std::string_view setting);
    [[nodiscard]] Result<std::vector<NamedPlace>> granted_in(const proto::Bucket& bucket) const;
    std::vector<std::string> listable(const std::string& bucket, const std::string& prefix,
                                      const std::vector<NamedPlace>& places);
    Result<std::optional<BucketStock>> stock_in(const proto::Bucket& bucket);
    Result<std::optional<bool>> is_public(const proto::Bucket& bucket);
    Hints hints_at(const proto::Bucket& bucket, const std::string& prefix);

    Deputy* deputy_;
    const meta::View* view_;
    const s3::Rights* rights_;
    std::optional<bool> lists_buckets_;  // as Deputy::may_of_service()
    std::vector<NamedPlace> places_;     // of all policies of the caller
    std::vector<NamedPlace> leads_;
    std::size_t questions_ = 0;
};

}  // namespace hamster::console
