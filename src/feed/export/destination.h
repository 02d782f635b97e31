// The bucket that the audit export writes to, in this cluster or in another store. It is asked
// before each file whether that will be locked: no file is written that anybody could delete at
// once. No file is written over. Control loop.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crypto/certificate.h"
#include "feed/context.h"
#include "s3client/client.h"

namespace hamster::feed {

// s3://BUCKET/PREFIX, and the other store if there is one. For people.
std::string place_of_export(const proto::FeedTarget& target);
// Whether both write to the same bucket and prefix of the same store.
bool is_same_place(const proto::FeedTarget& one, const proto::FeedTarget& other);

inline constexpr runtime::Micros kFilePatience = std::chrono::minutes(2);  // 4 MiB on a slow line
// For the last files of a destination that is given up.
inline constexpr runtime::Micros kLastFilePatience = std::chrono::seconds(5);

class Destination {
  public:
    // `store`: nullopt for this cluster.
    Destination(const Context* context, proto::FeedTarget target, const crypto::Key256& seed,
                std::optional<s3client::Store> store);

    // `name` is below the prefix, and stands for these bytes alone: if it is there, that is
    // success. Answers how the file is locked. An error names the place, and is for people.
    runtime::Task<Result<proto::ObjectLock>> write(std::string name, std::string bytes,
                                                   runtime::Time deadline);
    // Requests to another store fail from now on.
    void abort();

    [[nodiscard]] const proto::FeedTarget& target() const { return target_; }
    [[nodiscard]] const crypto::SigningKey& key() const { return key_; }
    // That the store has named in a refusal; may be empty.
    [[nodiscard]] const std::string& wanted_region() const { return wanted_region_; }

  private:
    runtime::Task<Result<proto::ObjectLock>> lock_of_files(runtime::Time deadline);
    runtime::Task<s3client::Outcome<>> put(s3client::Put put, runtime::Time deadline);
    [[nodiscard]] std::unexpected<Error> refusal(std::string_view why) const;

    const Context* context_;
    proto::FeedTarget target_;
    crypto::SigningKey key_;
    std::unique_ptr<s3client::Client> client_;  // null: this cluster
    std::string wanted_region_;
};

// Opens destinations, and knows all that are in use, so that a node that stops waits for none.
class Destinations {
  public:
    explicit Destinations(const Context* context) : context_(context) {}

    // kUnavailable after abort().
    Result<std::shared_ptr<Destination>> open(const proto::FeedTarget& target);
    // For a target whose secrets are not sealed yet.
    Result<std::shared_ptr<Destination>> open(const proto::FeedTarget& target,
                                              const proto::TargetSecrets& secrets);
    void abort();

  private:
    const Context* context_;
    std::vector<std::weak_ptr<Destination>> opened_;
    bool is_aborted_ = false;
};

}  // namespace hamster::feed
