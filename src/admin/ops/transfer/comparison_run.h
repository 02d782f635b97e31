// Notes in a link what its comparison finds, so that the status knows. The caller carries a
// comparison from page to page, and may only have the right to read. So the counts travel sealed,
// behind the position. Control loop.
#pragma once

#include <cstdint>
#include <string>

#include "admin/ops/transfer/link_comparison.h"
#include "transfer/replication/destination.h"

namespace hamster::admin {

class ComparisonRun {
  public:
    // `context` outlives it. `after`: the `next` of the answer before.
    ComparisonRun(const transfer::Context* context, proto::Link link, const std::string& after);

    // For Destination::compare().
    [[nodiscard]] const std::string& position() const { return position_; }
    // `answer` is made of `page`, and its `next` gets the counts. Both outlive the call.
    runtime::Task<void> note(const transfer::ComparedPage* page, LinkComparison* answer);

  private:
    [[nodiscard]] std::string sealed_for(const std::string& position) const;

    const transfer::Context* context_;
    proto::Link link_;
    std::string position_;
    proto::NoteComparison counts_;  // `is_whole`: so far
};

}  // namespace hamster::admin
