// What a job does, how far it is, and whether it has stalled. No I/O: times come in as values.
//
// A job should advance while it has work and names nothing that it waits for. So a step that hangs
// stalls, and so do steps that only fail.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/world.h"

namespace hamster::jobs {

enum class State : std::uint8_t { kIdle, kRunning, kWaiting, kFailing };

struct Progress {
    std::uint64_t done = 0;
    std::uint64_t total = 0;  // with what is done; 0: not known
    std::string unit;         // in the plural; "bytes" is shown as a size
};

struct Standing {
    State state = State::kIdle;
    Progress progress;
    std::optional<runtime::Micros> left;  // if it goes on as of late
    std::string waits_for;
    std::string last_error;  // stays when the job works again
    runtime::Micros last_error_age{0};
    std::uint32_t failures = 0;    // in a row
    runtime::Micros still_for{0};  // for so long it should have advanced, and has not
};

class Tracker {
  public:
    void begin_step(runtime::Time now);
    void end_step() { step_began_.reset(); }
    void note_idle();
    void note_work(runtime::Time now);
    void note_advance(runtime::Time now);
    void note_progress(runtime::Time now, Progress progress);
    void note_wait(runtime::Time now, std::string what);
    // True if that is news: the job has worked till now, or has failed with another text.
    bool note_error(runtime::Time now, std::string text);

    [[nodiscard]] bool has_failed() const { return standing_.failures > 0; }
    [[nodiscard]] runtime::Micros still_for(runtime::Time now) const {
        return now - due_since_.value_or(now);
    }
    [[nodiscard]] Standing standing(runtime::Time now) const;

  private:
    struct Mark {
        runtime::Time at;
        std::uint64_t left = 0;
    };
    [[nodiscard]] std::optional<runtime::Micros> time_left(runtime::Time now) const;

    Standing standing_;
    std::optional<runtime::Time> step_began_;
    std::optional<runtime::Time> due_since_;  // from then on it should have advanced
    std::optional<runtime::Time> failing_since_;
    runtime::Time error_at_;
    Mark older_;
    Mark newer_;
};

}  // namespace hamster::jobs
