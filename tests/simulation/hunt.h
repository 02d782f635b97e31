// Searches for bugs with seeds that no test has run. It goes on after a failure, and adds each
// failing seed to the corpus at once, so that the tests fail until somebody has dealt with it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <span>

#include "base/result.h"
#include "campaign.h"
#include "corpus.h"
#include "subject.h"

namespace hamster::simulation {

struct Hunt {
    std::span<const Subject> subjects;  // each gets the same CPU time
    std::filesystem::path corpus;
    std::uint64_t first_seed = 1;
    // Asked before each seed: the part of the hunt that is over. None begins at 1 or more.
    std::function<double()> progress;
    Campaign campaign{};
};

Result<Score> run_hunt(const Hunt& hunt);

}  // namespace hamster::simulation
