// A BodySource that passes another one on and computes the hash of its bytes (objects/body_hash.h).
#pragma once

#include <cstddef>
#include <cstdint>

#include "objects/body_hash.h"
#include "objects/service.h"

namespace hamster::reconcile {

class HashedSource final : public objects::BodySource {
  public:
    // `source` outlives this.
    explicit HashedSource(objects::BodySource* source)
        : source_(source), block_(shards::kSliceBytes) {}

    runtime::Task<Result<std::size_t>> read(base::MutableBytes out) override;
    // Of all that was read, once.
    [[nodiscard]] std::uint64_t take_hash();

  private:
    objects::BodySource* source_;
    base::Buffer block_;  // what is not hashed yet
    objects::BodyHash hash_;
};

}  // namespace hamster::reconcile
