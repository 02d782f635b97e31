// What the code that moves the bytes of a request tells its admission (front/admission.h), and asks
// of it. One loop.
#pragma once

#include <cstdint>

#include "runtime/task.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

class Pace {
  public:
    virtual ~Pace() = default;

    // Around each wait for the client. That time is not the node's.
    virtual void begin_client_wait() = 0;
    virtual void end_client_wait() = 0;

    // How many of `bytes` may move at once: under a low rate, few.
    [[nodiscard]] virtual std::size_t at_once(std::size_t bytes) const = 0;
    virtual void count(std::uint64_t bytes) = 0;
    // Whether pause() must come before more bytes move, of which at most `left` are to come.
    [[nodiscard]] virtual bool must_pause(std::uint64_t left) const = 0;
    // Waits for the user's rate, and for the next turn.
    virtual runtime::Task<void> pause() = 0;

    // A read has found that it sends `bytes`. False: it is large, and there is no place for that
    // now. It must call wait_as_large_read(), and then take a new view.
    [[nodiscard]] virtual bool may_read(std::uint64_t bytes) = 0;
    // SlowDown. Afterwards may_read() is true.
    virtual runtime::Task<S3Result<>> wait_as_large_read() = 0;
};

}  // namespace hamster::s3
