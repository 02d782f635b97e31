// Decides whether a disk is dying: from the times of its probes, which are all the same small
// write, from its errors, and from what the other nodes say about their disks. Pure. The rules and
// their reasons: docs/internals/disks.md.
//
// Only evidence changes the verdict. Time that other work of this node explains is no evidence,
// neither for sickness nor for health. The baseline learns nothing while the disk counts as slow.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <string>

#include "disks/vitals.h"
#include "proto/objects.pb.h"
#include "runtime/world.h"

namespace hamster::disks {

class Judge {
  public:
    // `interval`: between two probes. `record`: as record() was last, or empty.
    Judge(runtime::Micros interval, proto::DiskRecord record);

    // `others`: of the nodes that were heard a moment ago.
    void note_probe(const runtime::TimedWrite& probe, std::span<const Vitals> others);
    // So many came since the last call. Also with 0: errors are forgiven only here.
    void note_errors(std::uint64_t count, runtime::Time now);
    // The operator says that the disk is as it should be: its baseline is learned anew.
    void accept();

    [[nodiscard]] bool is_slow() const { return record_.has_slowness(); }
    [[nodiscard]] bool has_errors() const { return record_.errors() > 0; }
    // The disk is known, and neither the last probe nor a recent error speaks against it.
    [[nodiscard]] bool is_content() const;
    // Why the disk counts as dying, for people; empty: it does not.
    [[nodiscard]] std::string reason() const;
    [[nodiscard]] Vitals vitals() const;
    // What must outlive a restart.
    [[nodiscard]] const proto::DiskRecord& record() const { return record_; }

  private:
    // One interval of time.
    struct Sample {
        runtime::Micros took;
        runtime::Micros unexplained;  // its share of `took`, beside the other work of this node
    };
    struct Tally {
        std::size_t quick = 0;
        std::size_t slow = 0;  // the rest were slow under load, or not slow enough
    };

    [[nodiscard]] runtime::Micros baseline() const;
    [[nodiscard]] runtime::Micros latency() const;
    [[nodiscard]] Tally tally(std::size_t last, runtime::Micros expected,
                              runtime::Micros quick_below) const;
    [[nodiscard]] bool looks_slow(runtime::Micros expected) const;
    void learn();
    void look_for_slowness(std::span<const Vitals> others);
    void look_for_healing();

    const runtime::Micros interval_;
    proto::DiskRecord record_;
    std::deque<Sample> samples_;        // the newest first; bounded
    std::size_t since_learned_ = 0;     // samples
    std::size_t suspected_for_ = 0;     // probes in a row after which it looked slow
    std::deque<runtime::Time> errors_;  // the last few, oldest first
};

}  // namespace hamster::disks
