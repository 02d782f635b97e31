#include "cli/aliases.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "base/ascii_case.h"
#include "cli/testing/typed.h"

namespace hamster::cli::aliases_test {
namespace {

using ::testing::HasSubstr;
using testing::parsed;
using testing::said_to;

std::string value(std::string_view line, std::string_view flag) {
    const auto args = parsed(line);
    return args ? args->value(flag).value_or("not given") : args.error().context;
}

TEST(Aliases, EachLeadsSomewhereAndOnlyItsVerbNamesIt) {
    const std::string elsewhere = said_to("help -all") + said_to("completion bash");
    for (const Alias& alias : kAliases) {
        SCOPED_TRACE(alias.old);
        const auto verb = std::ranges::find(verbs(), alias.verb, &Verb::path);
        ASSERT_NE(verb, verbs().end());
        EXPECT_EQ(find_flag(*verb, alias.flag) == nullptr, alias.flag.empty());
        const std::string help = said_to(fmt::format("help {}", alias.verb));
        EXPECT_THAT(help, ::testing::ContainsRegex(fmt::format("\n  {} +is now", alias.old)));
        if (alias.is_flag()) {
            EXPECT_EQ(find_flag(*verb, alias.old.substr(1)), nullptr);
        } else {
            EXPECT_EQ(said_to(fmt::format("help {}", alias.old)), help);
            EXPECT_FALSE(elsewhere.contains(alias.old));
        }
    }
}

TEST(Aliases, TheVerbSeesTodaysSpelling) {
    EXPECT_EQ(value("import --limit=1MiB", "bytes-per-second"), "1MiB");
    EXPECT_EQ(value("serve -limit 4-64", "request-limit"), "4-64");
    EXPECT_EQ(value("audit -limit 4", "limit"), "4");
    EXPECT_EQ(value("import -detach", "no-wait"), "");
    EXPECT_EQ(value("import stop -json", "stop"), "");
    EXPECT_EQ(value("audit export off", "off"), "");
    EXPECT_EQ(value("import limit -data-dir d 1MiB", "bytes-per-second"), "1MiB");
    EXPECT_EQ(value("import limit", "bytes-per-second"), "SIZE is missing");
    EXPECT_EQ(value("import limit 1 2", "bytes-per-second"), "`2` is one word too many");
    // A value or an operand is no spelling.
    EXPECT_EQ(value("import -bucket -detach", "bucket"), "-detach");
    EXPECT_EQ(value("restore stop -to 2h", "stop"), "not given");
}

TEST(Aliases, WhatContradictsItselfIsRefused) {
    EXPECT_EQ(value("import -detach -no-wait", "no-wait"), "");
    EXPECT_EQ(value("serve -limit OFF -request-limit off", "request-limit"), "off");
    for (const auto& [line, refusal] :
         {std::pair{"serve -limit off -request-limit auto", "with different values"},
          {"serve -request-limit off -limit auto", "give only -request-limit"},
          {"serve -limit off -limit off", "-limit is given twice"},
          {"import limit 1 -bytes-per-second 2", "given twice"},
          {"import stop -from http://127.0.0.1:1", "leave out -from"},
          {"import -stop -dry-run", "leave out -dry-run"},
          {"import -stop -bucket photos", "leave out -bucket"},
          {"drain n3 -wait -no-wait", "only one of"}}) {
        EXPECT_THAT(said_to(fmt::format("{} -data-dir d", line), kExitUsage), HasSubstr(refusal));
    }
}

TEST(Choices, CountInAnyCase) {
    for (const Verb& verb : verbs()) {
        for (const Flag& flag : verb.flags) {
            for (const std::string_view choice : split_words(flag.choices)) {
                const std::string line = fmt::format("{} {} -{} {}", verb.path, verb.operands,
                                                     flag.name, base::upper_case(choice));
                EXPECT_EQ(value(line, flag.name), choice) << line;
            }
        }
    }
    EXPECT_EQ(value("serve -node NONE", "node"), "NONE");
    EXPECT_EQ(value("restore b -to 2026-11-22T14:30Z", "to"), "2026-11-22T14:30Z");
    EXPECT_EQ(said_to("completion BASH"), said_to("completion bash"));
}

}  // namespace
}  // namespace hamster::cli::aliases_test
