// A proxy that lets one event loop use a Stream that belongs to another. Each operation is
// forwarded to the owning loop, and the caller resumes on its own.
//
// Connections to the admin address, where a node serves its console and admin API, belong to the
// control loop. That loop runs Raft and must not spend its time on hashing and erasure-coding
// uploads. With this proxy it only moves the bytes, and an I/O loop (one that serves S3 requests)
// does the rest.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/world.h"

namespace hamster::runtime {

class CrossLoopStream final : public Stream {
  public:
    // Construct it on `home`, the loop that owns `stream`. `stream` must stay alive until that loop
    // has run everything that this proxy posted to it. `received` holds bytes that were already
    // read from `stream`; reads return them first.
    CrossLoopStream(Executor home, Stream* stream, std::string received);

    Task<Result<std::size_t>> read_some(base::MutableBytes out) override;
    Task<Result<void>> write(std::vector<base::Bytes> pieces) override;
    // Applies only to operations that begin later.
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

// Like Stream::has_ended(), but also works for a `CrossLoopStream`, which has to query the owning
// loop.
Task<bool> has_ended(const Stream* stream);

}  // namespace hamster::runtime
