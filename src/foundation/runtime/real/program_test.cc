#include "runtime/real/program.h"

#include <gtest/gtest.h>

#include <csignal>
#include <cstdlib>

namespace hamster::runtime::real {
namespace {

std::vector<std::string> shell(const std::string& script) { return {"/bin/sh", "-c", script}; }

TEST(Program, GetsInputAndAnswers) {
    std::signal(SIGPIPE, SIG_IGN);
    const std::string input(200'000, 'x');  // more than a pipe holds
    ProgramLimits limits;
    limits.output_bytes = 1U << 20U;
    EXPECT_EQ(run_program(shell("cat"), input, limits).value(), input);
    EXPECT_EQ(run_program(shell("echo \"$0 $1\""), "").value(), "/bin/sh \n");
    EXPECT_EQ(run_program(shell("exec 0<&-; echo done"), input).value(), "done\n") << "unread";
}

TEST(Program, DoesNotSeeOurSecrets) {
    ::setenv("HAMSTER_SECRET_ACCESS_KEY", "not for you", 1);
    ::setenv("TOKEN_OF_ANOTHER", "for you", 1);
    const std::string seen = run_program(shell("env"), "").value();
    EXPECT_EQ(seen.find("not for you"), std::string::npos);
    EXPECT_NE(seen.find("TOKEN_OF_ANOTHER=for you"), std::string::npos);
}

TEST(Program, SaysWhyItFailed) {
    const auto failed = run_program(shell("echo no key here >&2; exit 3"), "");
    ASSERT_FALSE(failed);
    EXPECT_EQ(failed.error().context, "/bin/sh failed: no key here");
    EXPECT_EQ(run_program({"/nowhere/at/all"}, "").error().code, Code::kNotFound);
}

TEST(Program, IsEndedWhenItHangsOrFloods) {
    ProgramLimits limits;
    limits.time = std::chrono::milliseconds(50);
    EXPECT_EQ(run_program(shell("exec sleep 100"), "", limits).error().code, Code::kTimeout);
    EXPECT_FALSE(run_program(shell("exec >&- 2>&-; exec sleep 100"), "", limits));
    EXPECT_EQ(run_program(shell("exec cat /dev/zero"), "").error().code, Code::kTooLarge);
}

}  // namespace
}  // namespace hamster::runtime::real
