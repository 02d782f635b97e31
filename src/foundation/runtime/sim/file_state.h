// The content of one simulated file, in three parts: what reads return (cached), what is certain to
// survive a crash (durable), and the pending changes between the two. At a crash, each pending
// change is kept, lost or torn at random. This is a pure data structure, without time or
// coroutines. The fault model is described in disk.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <string>

#include "runtime/prng.h"
#include "runtime/sim/image.h"

namespace hamster::runtime::sim {

struct FileChange {
    enum class Kind : std::uint8_t { kWrite, kReserve, kZero, kPunch, kTruncate };
    Kind kind = Kind::kWrite;
    std::uint64_t offset = 0;  // kTruncate: the new size
    std::uint64_t length = 0;
    std::string data;  // kWrite only
};

// A position in the order of a file's changes.
using ChangeNumber = std::uint64_t;

class FileState {
  public:
    [[nodiscard]] const Image& cached() const { return cached_; }
    [[nodiscard]] const Image& durable() const { return durable_; }

    // The least that a crash leaves: durable(), plus the durable changes that are queued behind
    // older changes, which may or may not survive.
    [[nodiscard]] Image certain() const;

    // Applies the change to the cache. It is durable after a sync that starts later.
    void apply(FileChange change);
    // A durable write is in flight from begin_durable() to finish_durable() or fail_durable().
    ChangeNumber begin_durable(FileChange change);
    void finish_durable(ChangeNumber number);
    void fail_durable(ChangeNumber number, Random& random);  // whole, torn or absent
    // A sync takes a mark when it begins. finish_sync() makes all changes before that mark durable.
    // After fail_sync() they are lost for good, although the cache still shows them.
    [[nodiscard]] ChangeNumber sync_mark() const { return next_; }
    void finish_sync(ChangeNumber mark);
    void fail_sync(ChangeNumber mark);
    // Each change that is not durable is kept, lost or torn.
    void crash(Random& random);
    void flip_bit(std::uint64_t bit);
    // These three change what is cached and what is durable at once. make_unreadable() returns
    // false if the file has no sector at `offset`.
    bool make_unreadable(std::uint64_t offset);
    void make_readable();
    void cut(std::uint64_t size);
    // Returns a file with the content of certain(), and no pending changes.
    [[nodiscard]] FileState copy() const;

  private:
    enum class Stage : std::uint8_t { kCached, kInFlight, kDurable };
    struct Pending {
        ChangeNumber number;
        Stage stage;
        FileChange change;
    };
    // Moves durable changes into durable_, as far as nothing older that overlaps is undecided.
    void settle();

    Image cached_;
    Image durable_;
    std::list<Pending> pending_;  // in order of effect
    ChangeNumber next_ = 1;
};

}  // namespace hamster::runtime::sim
