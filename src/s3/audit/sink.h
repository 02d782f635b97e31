// Where the entrances of a node leave records of what changes nothing, and so is not in the feed:
// refused requests, sign-ins and reads. Any loop.
#pragma once

#include <atomic>
#include <cstdint>

#include "proto/records.pb.h"

namespace hamster::s3 {

// How far the sender of a request is known.
enum class Standing : std::uint8_t {
    kStranger,  // no signature, or one that is not good
    kLink,      // a presigned URL or form, which anybody may have got
    kUser,
};

class AuditSink {
  public:
    virtual ~AuditSink() = default;
    // While it is off, nobody needs to make a record.
    [[nodiscard]] bool is_on() const { return is_on_.load(std::memory_order_relaxed); }
    // A record of the kind REFUSED, SIGN_IN or READ. It gets its time here. Never waits.
    virtual void note(Standing standing, proto::FeedRecord record) = 0;

  protected:
    std::atomic<bool> is_on_{false};
};

}  // namespace hamster::s3
