// Connections that wait for their clients to take more of a reply. Such a client may take its time,
// a restore piped into a database stalls for minutes, as long as nobody needs the memory that its
// reply holds. One I/O loop.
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
