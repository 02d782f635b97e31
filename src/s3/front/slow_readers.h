// The connections of one I/O loop that wait for their client to read more of a reply. A client may
// stall for minutes, as a restore into a database does. When the node is short of memory or has
// many requests, the one that has waited longest is closed.
#pragma once

#include <list>

#include "runtime/world.h"

namespace hamster::s3 {

class SlowReaders {
  public:
    // While it lives, `stream` waits since `since`. Made in the order of time.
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

    // Ends the connection that waits longest, if it does so for `limit` or longer. Its session
    // notices by itself.
    void cut_one(runtime::Time now, runtime::Micros limit) {
        if (waiting_.empty() || waiting_.front().since + limit > now) return;
        waiting_.front().stream->close();
    }

  private:
    std::list<Wait::Entry> waiting_;
};

}  // namespace hamster::s3
