// Replays the recorded seeds of a simulator, and renews those that no longer meet their goal
// (corpus_file.h). Both print what they find.
//
// An entry holds if its seed number meets the goal under one of kSchedules schedules; the recorded
// one is tried first. So a change of timing seldom makes an entry stale, and an entry that is stale
// fails: it would test nothing.
#pragma once

#include <cstdint>
#include <filesystem>

#include "base/result.h"
#include "campaign.h"
#include "subject.h"

namespace hamster::simulation {

inline constexpr std::uint64_t kSchedules = 64;

struct Corpus {
    const Subject* subject = nullptr;
    std::filesystem::path directory;
    Campaign campaign{};

    [[nodiscard]] std::filesystem::path file() const {
        return directory / fmt::format("{}.txt", subject->name);
    }
};

struct Score {
    std::uint64_t passed = 0;
    std::uint64_t failed = 0;
};

// A planted bug of the simulator that has no entry counts as a failure, too.
Result<Score> replay_corpus(const Corpus& corpus);

// Writes a seed and a schedule that meet the goal into each entry, and adds the entries that
// planted bugs lack. It searches the numbers 1 to `most_seeds`, and prefers one that meets the goal
// under many schedules. An entry whose run fails stays as it is, since it shows a bug.
Result<Score> renew_corpus(const Corpus& corpus, std::uint64_t most_seeds);

}  // namespace hamster::simulation
