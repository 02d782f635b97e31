#include "reconcile/losses/file_transfer.h"

#include <utility>

#include "base/assert.h"

namespace hamster::reconcile {

runtime::Task<Result<std::string>> FileTransfer::fetch(objects::ByteRange piece) {
    HAMSTER_ASSERT(!wanted_ && piece.length > 0 && piece.length <= kPieceBytes, piece.length);
    if (copy_ != nullptr) {
        if (context_->is_stopping()) co_return fail(Code::kUnavailable, "the node is stopping");
        auto fetched = co_await runtime::run_on(copy_->loop, copy_->fetch(piece));
        if (!fetched || fetched->size() == piece.length) co_return fetched;
        co_return fail(Code::kPrecondition, "the other copy has another size");
    }
    wanted_ = piece;
    const runtime::Time begun = context_->now();
    while (wanted_) {
        const bool go_on = co_await context_->pause(kLookEveryMs);
        if (go_on && context_->ms_since(begun) < kPatienceMs) continue;
        wanted_.reset();
        co_return fail(Code::kUnavailable, go_on ? "no more of the file has come for a minute"
                                                 : "the node is stopping");
    }
    co_return std::exchange(given_, {});
}

Result<void> FileTransfer::give(std::uint64_t offset, std::string bytes) {
    if (!wanted_ || wanted_->offset != offset || wanted_->length != bytes.size()) {
        return fail(Code::kInvalid, "this is not the piece of the file that is wanted");
    }
    wanted_.reset();
    given_ = std::move(bytes);
    return {};
}

}  // namespace hamster::reconcile
