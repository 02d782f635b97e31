// Notes in the metadata what a link has sent, and why it fails. It proposes one command at a time,
// with all that has come meanwhile. The loop of the context.
#pragma once

#include <cstdint>
#include <string>

#include "jobs/job.h"
#include "runtime/sync.h"
#include "transfer/context.h"

namespace hamster::transfer {

class LinkSettlement {
  public:
    using Item = proto::SettleCopies::Item;

    // `context` and `job` outlive it.
    LinkSettlement(const Context* context, jobs::Job* job, std::uint64_t link)
        : context_(context), job_(job), link_(link) {}

    // Returns when it is applied. If the job does not go on, it is still tried once.
    runtime::Task<void> settle(Item item);
    // As in proto::Link.
    void set_error(std::string error);
    [[nodiscard]] bool is_idle() const { return state_ == State::kIdle; }
    [[nodiscard]] std::uint64_t items_settled() const { return items_settled_; }
    runtime::Task<void> stop() { return gate_.close(); }

  private:
    enum class State : std::uint8_t { kIdle, kProposing };

    void start();
    runtime::Task<void> propose_all();

    const Context* context_;
    jobs::Job* job_;
    std::uint64_t link_;
    State state_ = State::kIdle;
    proto::SettleCopies next_;
    std::uint64_t items_given_ = 0;  // these two so far
    std::uint64_t items_settled_ = 0;
    runtime::Signal settled_;
    runtime::Gate gate_;
};

}  // namespace hamster::transfer
