// Tracks the connections of one I/O loop that are blocked until their client reads more of a
// response. A client may legitimately stall for minutes, as a restore into a database does, but its
// response holds memory. When the node is short of memory or has many requests, the Session calls
// cut_one() to close the connection that has waited longest. Not thread-safe.
#pragma once

#include <list>

#include "runtime/world.h"

namespace hamster::s3 {

class SlowReaders {
  public:
    // Registers `stream` as blocked since `since`, for the lifetime of this object. Waits must be
    // created in order of time.
    class Wait {
      public:
        Wait(SlowReaders* readers, runtime::Stream* stream, runtime::Time since)
            : readers_(readers),
              place_(readers->waiting_.insert(readers->waiting_.end(), {stream, since})) {}
        Wait(const Wait&) = delete;
        Wait& operator=(const Wait&) = delete;
        ~Wait() { readers_->waiting_.erase(place_); }

      private:
        friend class SlowReaders;
        struct Entry {
            runtime::Stream* stream;
            runtime::Time since;
        };
        SlowReaders* readers_;
        std::list<Entry>::iterator place_;
    };

    // Closes the connection that has waited longest, if it has waited at least `limit`. Its session
    // then sees a failed write.
    void cut_one(runtime::Time now, runtime::Micros limit) {
        if (waiting_.empty() || waiting_.front().since + limit > now) return;
        waiting_.front().stream->close();
    }

  private:
    std::list<Wait::Entry> waiting_;
};

}  // namespace hamster::s3
