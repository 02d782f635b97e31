#include "cli/text/durability_text.h"

#include <gtest/gtest.h>

namespace hamster::cli::durability_test {
namespace {

admin::LeaderView two_zones() {
    admin::LeaderView view{.members = {{.zone = "a"}, {.zone = "b"}}};
    view.layout.emplace().tolerates = admin::Tolerance{.nodes = 2, .hosts = 1};
    return view;
}

admin::DurabilityCounts some_counts() {
    return {.nodes = {{{}, {1, 10}, {30, 2048}}, 2},
            .hosts = {{{1, 10}, {30, 2048}, {}}, 1},
            .zones = {{{31, 2058}, {}, {}}, 0}};
}

TEST(DurabilityText, OneRowForEachKindOfFailure) {
    admin::LeaderView view = two_zones();
    view.durability = admin::DurabilityStatus{.counts = some_counts()};
    EXPECT_EQ(durability_text(view),
              "SURVIVES THE LOSS OF  NO MORE                1 MORE                 2 OR MORE       "
              "       PLANNED\n"
              "nodes                 -                      10 B in 1 object       2.0 KiB in 30 "
              "objects  2\n"
              "hosts                 10 B in 1 object       2.0 KiB in 30 objects  -               "
              "       1\n"
              "zones                 2.0 KiB in 31 objects  -                      -               "
              "       0\n"
              "Each version and each part of a multipart upload counts as an object here\n");
    for (admin::MemberStatus& member : view.members) member.zone.clear();
    EXPECT_FALSE(durability_text(view).contains("zones"));
}

TEST(DurabilityText, ALoneNodeTellsOnlyWhatItCannotRead) {
    admin::LeaderView view{.members = {{}}};
    admin::DurabilityCounts counts = some_counts();
    view.durability = admin::DurabilityStatus{.counts = counts};
    EXPECT_EQ(durability_text(view), "");
    counts.unreadable = {2, 100};
    counts.worst_case = true;
    view.durability = admin::DurabilityStatus{.counts = counts};
    EXPECT_EQ(durability_text(view),
              "Cannot be read now: up to 100 B in 2 objects\n"
              "Each version and each part of a multipart upload counts as an object here\n");
}

TEST(DurabilityText, WithoutCountsNoNumberIsMadeUp) {
    admin::LeaderView view = two_zones();
    const std::string by_layout =
        "Objects of the present profile survive the loss of so many more: nodes 2, hosts 1, zones "
        "0\n";
    EXPECT_EQ(durability_text(view), by_layout);
    view.durability = admin::DurabilityStatus{.unknown = "why"};
    EXPECT_EQ(durability_text(view), by_layout + "What survives is not known: why\n");
}

}  // namespace
}  // namespace hamster::cli::durability_test
