// Stores differ in what they take with a new object. So a version is offered with all that it has,
// and again without what the store refuses. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "s3client/answers.h"

namespace hamster::transfer::other_store {

class Offer {
  public:
    // What the store has refused lately, and its words. So bytes do not travel in vain each time.
    using Refusals = std::map<std::string, std::string>;

    // Both outlive it. `is_sealed_there`: the bucket encrypts by itself, maybe with a better key
    // than a request would get.
    Offer(const proto::Version* whole, Refusals* refusals, bool is_sealed_there);

    [[nodiscard]] proto::Version version() const;
    // Why it would be stored without its encryption; empty: it would not.
    [[nodiscard]] std::string why_plain() const;
    // False: the failure is not about what can be left out.
    bool lessen(const s3client::Failure& failure);
    void note_taken();

  private:
    // In the order in which they are given up if the store does not say what it minds.
    enum class Extra : std::uint8_t { kChecksum, kStorageClass, kTags, kKeyName, kEncryption };

    [[nodiscard]] std::set<Extra> offered() const;
    [[nodiscard]] std::string name_of(Extra extra) const;
    [[nodiscard]] static bool is_named(Extra extra, const s3client::Failure& failure);
    void leave_out_refused();

    const proto::Version* whole_;
    Refusals* refusals_;
    bool is_sealed_there_;
    std::map<Extra, std::string> left_out_;  // with the store's words
    std::optional<Extra> last_;
};

}  // namespace hamster::transfer::other_store
