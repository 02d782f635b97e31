// Brings a file from the operator's machine to the node, piece by piece. The node names the piece
// that it wants next, and the operator's command sends it. So the node needs no access to the file,
// and holds only one piece at a time. Control loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "reconcile/context.h"
#include "reconcile/losses/lost_bytes.h"

namespace hamster::reconcile {

class FileFeed {
  public:
    static constexpr std::uint64_t kPieceBytes = 4ULL << 20;  // at most
    static constexpr std::uint64_t kPatienceMs = 60'000;      // with the sender, for each piece
    static constexpr std::uint64_t kLookEveryMs = 2;          // of each side at the other one

    explicit FileFeed(const ReconcileContext* context) : context_(context) {}

    // Instead of a sender. `copy` outlives the last fetch().
    void take_from(const OtherCopy* copy) { copy_ = copy; }

    // Waits for the sender. kUnavailable: it has gone, or the node stops.
    runtime::Task<Result<std::string>> fetch(objects::ByteRange piece);

    // Nullopt: none, just now.
    [[nodiscard]] std::optional<objects::ByteRange> wanted() const { return wanted_; }
    // kInvalid: it is not what is wanted.
    Result<void> give(std::uint64_t offset, std::string bytes);

  private:
    const ReconcileContext* context_;
    const OtherCopy* copy_ = nullptr;
    std::optional<objects::ByteRange> wanted_;
    std::string given_;
};

}  // namespace hamster::reconcile
