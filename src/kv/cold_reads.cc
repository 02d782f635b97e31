#include "kv/cold_reads.h"

#include "base/assert.h"

namespace hamster::kv {
namespace {

// RocksDB passes nothing of ours from a caller down to the file that it reads.
thread_local const WarmOnly* warm_only = nullptr;

}  // namespace

WarmOnly::WarmOnly() {
    HAMSTER_ASSERT(warm_only == nullptr);
    warm_only = this;
}

WarmOnly::~WarmOnly() { warm_only = nullptr; }

bool WarmOnly::is_on() { return warm_only != nullptr; }

void WarmOnly::note_cold() {
    HAMSTER_ASSERT(warm_only != nullptr);
    warm_only->was_cold_ = true;
}

Result<void> WarmOnly::check() {
    if (is_on() && warm_only->was_cold_) return fail(Code::kUnavailable, "not in memory");
    return {};
}

Result<void> WarmOnly::end() {
    TRY(check());
    warm_only = nullptr;
    return {};
}

}  // namespace hamster::kv
