// A connection of one loop, for use on another. The admin address belongs to the control loop,
// which must not hash and cut the bodies of uploads: so it only moves the bytes for an I/O loop.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/world.h"

namespace hamster::runtime {

class LentStream final : public Stream {
  public:
    // On the loop `home`. `stream` must live until that loop has run all that was posted to it
    // while this one lived. `received` has been read from it already, and is read here first.
    LentStream(Executor home, Stream* stream, std::string received);

    Task<Result<std::size_t>> read_some(base::MutableBytes out) override;
    Task<Result<void>> write(std::vector<base::Bytes> pieces) override;
    // For the operations that begin from here on.
    void set_deadline(Time deadline) override { deadline_ = deadline; }
    Task<void> shutdown() override;
    void close() override;
    [[nodiscard]] std::string peer() const override { return peer_; }

  private:
    friend Task<bool> has_ended(const Stream* stream);
    Executor home_;
    Stream* stream_;
    std::string received_;
    std::string peer_;
    Time deadline_{};
};

// Stream::has_ended(), also of a lent one, which must ask its own loop.
Task<bool> has_ended(const Stream* stream);

}  // namespace hamster::runtime
