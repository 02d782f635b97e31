#include "cli/repair/systemd_unit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hamster::cli::systemd_unit_test {
namespace {

using ::testing::ElementsAre;
using State = UnitProperties::State;

TEST(SystemdUnit, ItsPropertiesAreRead) {
    const UnitProperties unit = parse_unit_properties(
        "StatusText=asking the peers\n"
        "ExecStart={ path=/usr/bin/hamster ; argv[]=/usr/bin/hamster serve $HAMSTER_FLAGS ; "
        "ignore_errors=no ; pid=0 }\n"
        "Environment=HAMSTER_FLAGS= \"HAMSTER_ZONE=rack 1\"\n"
        "EnvironmentFiles=/etc/hamster/hamster.env (ignore_errors=no)\n"
        "EnvironmentFiles=/etc/hamster/first-start.env (ignore_errors=yes)\n"
        "User=hamster\n"
        "LoadState=loaded\n");
    EXPECT_EQ(unit.user, "hamster");
    EXPECT_TRUE(unit.is_loaded);
    EXPECT_EQ(unit.status, "asking the peers");
    EXPECT_THAT(unit.command, ElementsAre("/usr/bin/hamster", "serve", "$HAMSTER_FLAGS"));
    EXPECT_EQ(unit.variables, (UnitVariables{{"HAMSTER_FLAGS", ""}, {"HAMSTER_ZONE", "rack 1"}}));
    EXPECT_THAT(unit.variable_files,
                ElementsAre("/etc/hamster/hamster.env", "/etc/hamster/first-start.env"));
    EXPECT_FALSE(parse_unit_properties("LoadState=not-found\n").is_loaded);
}

TEST(SystemdUnit, ARestartLoopIsNoRunningNode) {
    const auto state = [](std::string_view shown) { return parse_unit_properties(shown).state; };
    EXPECT_EQ(state("ActiveState=active\nSubState=running\nJob=\n"), State::kRunning);
    EXPECT_EQ(state("ActiveState=activating\nSubState=start\nJob=7\n"), State::kRunning);
    EXPECT_EQ(state("ActiveState=inactive\nSubState=dead\nJob=7\n"), State::kRunning);
    EXPECT_EQ(state("ActiveState=activating\nSubState=auto-restart\n"), State::kRestarting);
    EXPECT_EQ(state("ActiveState=failed\nSubState=failed\nJob=\n"), State::kStopped);
}

TEST(SystemdUnit, VariablesAreExpanded) {
    const UnitVariables variables{{"FLAGS", " -zone 'rack 1'  -init"}, {"DIR", "/a b"}};
    EXPECT_THAT(expand_unit_command({"$FLAGS", "$UNSET", "${DIR}/x${UNSET}", "${"}, variables),
                ElementsAre("-zone", "rack 1", "-init", "/a b/x", "${"));
}

}  // namespace
}  // namespace hamster::cli::systemd_unit_test
