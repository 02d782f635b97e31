// The periodic scrub of the files from which a node would recover (labels, identity, secrets, vote,
// Raft log), on each disk that has them. It calls Resync::scrub(), which repairs copies that
// differ, and adds what a comparison cannot find: damage in the labels, in the only copy, or in all
// copies alike. It runs on the control loop while the node serves. See
// docs/internals/mirrors.md#the-scrub.
#pragma once

#include "disks/mirror/resync.h"

namespace hamster::disks {

class MirrorScrub {
  public:
    MirrorScrub(Ledger* ledger, FanOut* fan, Resync* resync)
        : ledger_(ledger), fan_(fan), resync_(resync) {}

    // These two implement DiskSet::remember_essentials() and DiskSet::scrub().
    runtime::Task<void> remember_essentials();
    runtime::Task<Result<ScrubFindings>> run();

  private:
    runtime::Task<Result<void>> drop_caches();
    runtime::Task<Result<void>> scrub_labels(ScrubFindings* found);
    runtime::Task<void> scrub_essential(std::string path, ScrubFindings* found);
    runtime::Task<Seats> find_wrong_copies(std::string path);
    runtime::Task<void> verify_log(ScrubFindings* found);

    Ledger* ledger_;
    FanOut* fan_;
    Resync* resync_;
};

}  // namespace hamster::disks
