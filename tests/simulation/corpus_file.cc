#include "corpus_file.h"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

namespace hamster::simulation {

namespace {

Result<std::vector<std::string>> read_lines(const std::filesystem::path& file) {
    std::ifstream in(file);
    if (!in) {
        return fail(
            Code::kIo,
            fmt::format("cannot read {}. --corpus takes the folder of such files", file.string()));
    }
    std::vector<std::string> lines;
    for (std::string line; std::getline(in, line);) {
        if (line.ends_with('\r')) line.pop_back();
        if (lines.empty() && line.starts_with("\xEF\xBB\xBF")) line.erase(0, 3);
        lines.push_back(std::move(line));
    }
    return lines;
}

}  // namespace

Result<std::vector<CorpusEntry>> read_corpus_file(const std::filesystem::path& file) {
    TRY_ASSIGN(const std::vector<std::string> lines, read_lines(file));
    std::vector<CorpusEntry> entries;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        std::istringstream words(lines[i]);
        std::string first;
        if (!(words >> first) || first.starts_with('#')) continue;
        const auto seed = Seed::parse(first);
        CorpusEntry entry{.seed = seed.value_or(Seed{}), .goal = {}, .line = i + 1};
        if (!seed || !(words >> entry.goal)) {
            return fail(Code::kInvalid,
                        fmt::format("{}:{}: expected a seed, a goal and a sentence, as in "
                                    "`17 raft.late-answer What went wrong.`",
                                    file.string(), entry.line));
        }
        std::getline(words >> std::ws, entry.sentence);
        entries.push_back(std::move(entry));
    }
    return entries;
}

Result<void> write_corpus_entry(const std::filesystem::path& file, const CorpusEntry& entry) {
    TRY_ASSIGN(std::vector<std::string> lines, read_lines(file));
    const bool is_new = entry.line == 0 || entry.line > lines.size();
    std::string& line = is_new ? lines.emplace_back() : lines[entry.line - 1];
    line = fmt::format("{} {}{}{}", entry.seed.text(), entry.goal,
                       entry.sentence.empty() ? "" : " ", entry.sentence);
    // By a rename, so that an interrupted hunt leaves a whole file.
    const std::filesystem::path draft = file.string() + ".tmp";
    std::ofstream out(draft);
    for (const std::string& each : lines) out << each << '\n';
    out.close();
    std::error_code error;
    if (out) std::filesystem::rename(draft, file, error);
    if (!out || error) return fail(Code::kIo, fmt::format("cannot write {}", file.string()));
    return {};
}

}  // namespace hamster::simulation
