#include "hunt.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "corpus_file.h"
#include "tally.h"

namespace hamster::simulation {

namespace {

constexpr std::uint64_t kRepeatEvery = 20;  // seeds, for I14
constexpr int kPercentPerLine = 2;          // of progress
constexpr std::size_t kLongestSentence = 160;

class Hunter {
  public:
    explicit Hunter(const Hunt* hunt) : hunt_(hunt), tallies_(hunt->subjects.size()) {}

    Result<Score> run() {
        // A mistake in the path must not show only with the first finding.
        for (const Subject& subject : hunt_->subjects) {
            TRY(read_corpus_file(file_of(subject)));
        }
        hunt_->campaign.run([this] { return next(); },
                            [this](const TrialResult& one) { take(one); });
        TRY(recorded_);
        for (std::size_t i = 0; i < tallies_.size(); ++i) {
            const Subject& subject = hunt_->subjects[i];
            fmt::print("{}: {} seeds passed, {} failed; {}\n", subject.name, tallies_[i].passed,
                       tallies_[i].failed, tallies_[i].coverage_text(subject));
        }
        if (score_.failed > 0) {
            fmt::print(
                "\nThe failing seeds are now in {}, so `make test` fails until they are dealt "
                "with: see docs/internals/simulation.md#hunt-for-bugs\n",
                hunt_->corpus.string());
        }
        return score_;
    }

  private:
    [[nodiscard]] std::filesystem::path file_of(const Subject& subject) const {
        return Corpus{&subject, hunt_->corpus}.file();
    }

    std::optional<Trial> next() {
        const double progress = hunt_->progress();
        if (progress >= 1 || !recorded_) return std::nullopt;
        if (const int percent = static_cast<int>(100 * progress); percent >= next_percent_) {
            next_percent_ = percent + kPercentPerLine;
            fmt::print("{:>3} %: {} seeds passed, {} failed\n", percent, score_.passed,
                       score_.failed);
        }
        const auto neglected = std::ranges::min_element(tallies_, {}, &Tally::cpu_s);
        const Subject& subject =
            hunt_->subjects[static_cast<std::size_t>(neglected - tallies_.begin())];
        const std::uint64_t n = begun_++;
        return Trial{.scenario = subject.scenario,
                     .seed = {hunt_->first_seed + n, 0},
                     .is_repeated = n % kRepeatEvery == 0};
    }

    void take(const TrialResult& outcome) {
        const auto subject =
            std::ranges::find(hunt_->subjects, outcome.trial.scenario, &Subject::scenario);
        tallies_[static_cast<std::size_t>(subject - hunt_->subjects.begin())].add(outcome);
        const auto& violation = outcome.result.violation;
        ++(violation ? score_.failed : score_.passed);
        if (!violation) return;
        fmt::print("{}", subject->failure_text(outcome));
        const std::string& account = violation->account;
        const std::string first_line =
            account.substr(0, std::min(account.find('\n'), kLongestSentence));
        const auto written = write_corpus_entry(
            file_of(*subject),
            {.seed = outcome.trial.seed,
             .goal = std::string(kUnnamedGoal),
             .sentence = fmt::format("{}: {}", violation->invariant, first_line)});
        if (written) {
            fmt::print("recorded in {}\n\n", file_of(*subject).string());
        } else {
            recorded_ = written;
        }
    }

    const Hunt* hunt_;
    std::vector<Tally> tallies_;  // by subject
    Score score_;
    std::uint64_t begun_ = 0;
    int next_percent_ = kPercentPerLine;
    Result<void> recorded_;
};

}  // namespace

Result<Score> run_hunt(const Hunt& hunt) { return Hunter(&hunt).run(); }

}  // namespace hamster::simulation
