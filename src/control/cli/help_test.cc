#include "cli/help.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "cli/testing/typed.h"

namespace hamster::cli::help_test {
namespace {

using ::testing::HasSubstr;
using testing::said_to;

void expect_one_screen(const std::string& page) {
    EXPECT_LE(std::ranges::count(page, '\n'), 45) << page;
    std::istringstream lines(page);
    for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 80U) << line;
}

TEST(Help, TheOverviewAndEachSubjectFitOnAScreen) {
    expect_one_screen(said_to("help"));
    for (const Subject& subject : subjects()) {
        expect_one_screen(help_of(subject));
        EXPECT_THAT(said_to(fmt::format("help {}", subject.name)),
                    ::testing::EndsWith(help_of(subject)));
    }
}

TEST(Help, EveryVerbBelongsToOneSubject) {
    for (const Verb& verb : verbs()) {
        std::ptrdiff_t homes = 0;
        for (const Subject& subject : subjects())
            homes += std::ranges::count(verbs_of(subject), &verb);
        EXPECT_EQ(homes, 1) << verb.path << " needs one example without a purpose in subjects.cc";
        EXPECT_THAT(said_to(fmt::format("help {}", verb.path)),
                    ::testing::StartsWith(help_of(verb)));
    }
}

TEST(Help, EveryExampleIsAccepted) {
    for (const Subject& subject : subjects()) {
        for (const Example& example : subject.examples) {
            SCOPED_TRACE(example.line);
            const auto args = testing::parsed(example.line);
            ASSERT_TRUE(args) << args.error().context;
            const Verb& verb = verb_of(example);
            for (const Flag& flag : verb.flags) {
                EXPECT_TRUE(!flag.required || flag.name == "data-dir" ||
                            args->was_given(flag.name));
            }
        }
    }
}

TEST(Help, CommonTasksAreFoundWithTwoHelpCommands) {
    const std::string first = said_to("help");
    for (const auto& [wish, command] :
         {std::pair{"Add a node", "hamster join "},
          {"Give an application", "hamster user create "},
          {"why a copy is behind", "hamster replication status"},
          {"Undo deletes", "hamster restore photos -to yesterday\n"}}) {
        ASSERT_THAT(first, HasSubstr(wish));
        const std::string from_line = first.substr(first.rfind('\n', first.find(wish)) + 1);
        EXPECT_THAT(said_to(fmt::format("help {}", split_words(from_line).front())),
                    HasSubstr(command));
    }
}

TEST(Help, TheOverviewNamesRepairButNotItsSingleSteps) {
    const std::string first = said_to("help");
    EXPECT_THAT(first, HasSubstr("\n  repair "));
    for (const char* step : {"recover", "put-back", "confirm-move", "scrub", "accept-loss"}) {
        EXPECT_FALSE(first.contains(step)) << step;
        EXPECT_THAT(said_to("help trouble"), HasSubstr(fmt::format("hamster {}", step)));
    }
}

TEST(Help, AGroupOfVerbsAnswersToDashH) {
    EXPECT_EQ(said_to("user -h"), said_to("help user"));
    EXPECT_EQ(said_to("replication --help"), said_to("help replication"));
}

TEST(Help, AWrongWordGetsASuggestion) {
    for (const auto& [line, advice] : {std::pair{"help clutser", "`hamster help cluster`"},
                                       {"add-node", "`hamster help cluster`"},
                                       {"help upgrade", "`hamster help cluster`"},
                                       {"help permissions", "`hamster help access`"},
                                       {"undo", "`hamster help undo`"},
                                       {"frobnicate", "`hamster help`"},
                                       {"STATUS", "did you mean status?"},
                                       {"user add ada", "did you mean create?"},
                                       {"webhook delete w", "did you mean remove?"},
                                       {"remote change far", "did you mean set?"},
                                       {"serve -limit off", "did you mean -request-limit?"},
                                       {"import -limit 5M", "did you mean -bytes-per-second?"},
                                       {"usage -owner ada", "did you mean -user?"},
                                       {"import stop", "did you mean -stop?"},
                                       {"audit export off", "did you mean -off?"},
                                       {"scrub -detach", "did you mean -no-wait?"},
                                       {"restore stop photos", "did you mean -stop?"}}) {
        EXPECT_THAT(said_to(line, kExitUsage), HasSubstr(advice));
    }
    EXPECT_FALSE(said_to("rm n1", kExitUsage).contains("remove"));
}

}  // namespace
}  // namespace hamster::cli::help_test
