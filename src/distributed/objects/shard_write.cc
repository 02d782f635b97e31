#include "objects/shard_write.h"

#include <utility>

#include "base/assert.h"

namespace hamster::objects {

using runtime::Task;

Task<Result<void>> ShardWrite::add(base::Buffer slice, bool is_last) {
    HAMSTER_ASSERT(!is_finished_);
    if (!writer_ && is_last && slice.size() <= kSmallBlobBytes) {
        HAMSTER_ASSERT(!slice.empty());
        auto put = co_await store_->put(id_, std::move(slice));
        is_finished_ = put.has_value();
        co_return put;
    }
    if (!writer_) {
        CO_TRY_ASSIGN(writer_, co_await store_->create(id_, expected_bytes_));
    }
    if (!slice.empty()) {
        CO_TRY(co_await writer_->append(std::move(slice)));
    }
    if (is_last) {
        CO_TRY(co_await writer_->finish());
        is_finished_ = true;
        writer_.reset();
    }
    co_return Result<void>{};
}

}  // namespace hamster::objects
