#include "cli/repair/dialogue.h"

#include <gtest/gtest.h>

#include <sstream>

namespace hamster::cli::dialogue_test {
namespace {

using repair::Topic;

repair::Answer answer_to(Topic topic, const std::string& typed) {
    std::ostringstream out;
    std::ostringstream err;
    std::istringstream input(typed);
    Terminal terminal{out, err, nullptr};
    repair::Answer answer = RepairDialogue(&terminal, &input, false).ask({.topic = topic});
    EXPECT_EQ(out.str(), "");
    EXPECT_TRUE(err.str().starts_with(repair::question_text(topic)));
    return answer;
}

TEST(RepairDialogue, OnlyTheWordYesAcceptsALoss) {
    EXPECT_TRUE(answer_to(Topic::kAcceptLoss, "yes\r\n").is_yes);
    for (const char* typed : {"", "\n", "y\n", "YES\n", "yes please\n", "yes"}) {
        EXPECT_FALSE(answer_to(Topic::kAcceptLoss, typed).is_yes) << typed;
    }
    EXPECT_TRUE(answer_to(Topic::kDisksGone, "Y\n").is_yes);
    EXPECT_FALSE(answer_to(Topic::kDisksGone, "\n").is_yes);
}

TEST(RepairDialogue, ARefusalIsNoPath) {
    EXPECT_EQ(answer_to(Topic::kNewDisk, " /mnt/Disk5/ \n").path, "/mnt/Disk5");
    for (const char* typed : {"", "\n", "n\n", "No\n", "none\n"}) {
        EXPECT_FALSE(answer_to(Topic::kNewDisk, typed).is_yes) << typed;
    }
}

TEST(RepairDialogue, JsonHasStandardOutputToItself) {
    std::ostringstream out;
    std::ostringstream err;
    Terminal terminal{out, err, nullptr};
    RepairDialogue(&terminal, nullptr, true).tell({repair::Notice::Kind::kStep, "a\x1b"});
    EXPECT_EQ(out.str(), "");
    EXPECT_TRUE(err.str().starts_with("Running: a\\x1"));
}

}  // namespace
}  // namespace hamster::cli::dialogue_test
