// One pass of a job through the partitions, as `hamster jobs` sees it.
//
// Most passes only look, and are over at once. To look is no advance then: a job that gets to the
// same failure again and again must stall. It is one in a pass that has done some work, or that
// takes long, unless two long ones have just failed without any work. Control loop.
#pragma once

#include <cstdint>
#include <optional>

#include "reconcile/context.h"

namespace hamster::reconcile {

inline constexpr const char* kOverloadedNode = "an overloaded node";

class Pass {
  public:
    explicit Pass(const ReconcileContext* context) : context_(context) {}

    // At the start of a step, before all others.
    void begin(jobs::Job* job);
    void note_work();
    // It has read some more.
    void note_look(std::optional<jobs::Progress> progress = {});
    void note_partition(std::uint16_t partition);
    void note_wait(const char* what) { job_->wait_for(what); }
    // Whether overload holds some of its tasks back.
    void note_held_back(bool is_held_back);
    // The pass may go on. The first one counts.
    void note_error(const Error& error);
    // What the step answers: `otherwise`, if there was no error.
    [[nodiscard]] Result<jobs::Next> end(jobs::Next otherwise) const;
    [[nodiscard]] bool has_worked() const { return has_worked_; }
    [[nodiscard]] bool has_failed() const { return error_.has_value(); }

  private:
    const ReconcileContext* context_;
    jobs::Job* job_ = nullptr;
    runtime::Time begun_;
    bool has_worked_ = false;
    bool is_long_ = false;
    int long_passes_in_vain_ = 0;  // before this one, in a row
    bool is_held_back_ = false;
    std::optional<Error> error_;
};

}  // namespace hamster::reconcile
