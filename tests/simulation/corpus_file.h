// A file of tests/simulation/corpus: the recorded seeds of one simulator. Each line is
// `SEED GOAL sentence`, and `#` begins a comment. The goal says why the seed is worth running:
//   a,b           the run passes, and reaches all these points
//   planted:NAME  the run fails with this bug, and passes without it
//   ?             the run has failed in a hunt, and nobody has named its point yet
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "seed.h"

namespace hamster::simulation {

inline constexpr std::string_view kUnnamedGoal = "?";
inline constexpr std::string_view kPlantedGoal = "planted:";

struct CorpusEntry {
    Seed seed;
    std::string goal;
    std::string sentence{};
    std::size_t line = 0;  // from 1
};

// An error names the file and the line.
Result<std::vector<CorpusEntry>> read_corpus_file(const std::filesystem::path& file);

// Writes the entry in place of its line, or at the end if its line is 0. Comments stay.
Result<void> write_corpus_entry(const std::filesystem::path& file, const CorpusEntry& entry);

}  // namespace hamster::simulation
