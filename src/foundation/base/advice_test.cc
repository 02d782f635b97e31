#include "base/advice.h"

#include <gtest/gtest.h>

namespace hamster::base {
namespace {

TEST(Advice, ItsTextHasEachConditionStepAndLoss) {
    const Advice advice{Remedy::kRestartNode,
                        "Erase no disk.",
                        {When::kItStays, Remedy::kAcceptLostSegments, Loss::kMissingShards}};
    EXPECT_EQ(advice.text(),
              "Run `hamster repair`, which leads through these steps. Restart the node. Erase no "
              "disk. If that does not help, let `hamster repair` start the node once with "
              "-accept-lost-segments (objects that other disks cannot rebuild are lost).");
}

TEST(Advice, RemarksAloneDoNotNameTheRepairCommand) {
    EXPECT_EQ(Advice("Erase no disk.").text(), "Erase no disk.");
}

TEST(Advice, AReplacementIsToldToTakeANewName) {
    EXPECT_TRUE(
        AdviceStep(Remedy::kReplaceNode).text().contains("-node NEWNAME -replaces OLDNAME"));
}

TEST(Advice, AnErrorKeepsItsReasonWhenItIsPassedOn) {
    const Error error =
        fail(fail_with_advice(Code::kNoSpace, Reason::kDataDiskFull, "it is full").error(), "d1")
            .error();
    EXPECT_EQ(error.reason, Reason::kDataDiskFull);
    EXPECT_EQ(error.context + ".", "d1: it is full. " + advice_for(error.reason).text());
}

}  // namespace
}  // namespace hamster::base
