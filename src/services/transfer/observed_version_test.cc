#include "transfer/observed_version.h"

#include <gtest/gtest.h>

namespace hamster::transfer::seen_version_test {
namespace {

using Verdict = VersionComparison::Verdict;

VersionComparison compare(const proto::Version& original, const proto::Version& copy) {
    return compare_versions(observed_in_full(original), observed_in_full(copy));
}

// By the schema, so that a new header cannot be forgotten.
TEST(ObservedVersion, EachHeaderCountsAndIsNotQuoted) {
    const auto* const schema = proto::ObjectHeaders::descriptor();
    const auto* const reflection = proto::ObjectHeaders::GetReflection();
    for (int i = 0; i < schema->field_count(); ++i) {
        const auto* const field = schema->field(i);
        proto::Version changed;
        if (field->is_repeated()) {
            reflection->AddMessage(changed.mutable_headers(), field);
        } else {
            reflection->SetString(changed.mutable_headers(), field, "private");
        }
        EXPECT_EQ(compare({}, changed).different.size(), 1U) << field->name();
        EXPECT_EQ(compare(changed, {}).different.size(), 1U) << field->name();
        EXPECT_FALSE(compare(changed, {}).text().contains("private"));
        EXPECT_TRUE(compare(changed, changed).is_equal());
    }
}

TEST(ObservedVersion, WhatNoClientSeesIsNoDifference) {
    proto::Version original;
    proto::Version copy;
    original.set_modified_ms(999);
    for (const char* name : {"a", "b"}) original.mutable_headers()->add_tags()->set_name(name);
    for (const char* name : {"b", "a"}) copy.mutable_headers()->add_tags()->set_name(name);
    copy.mutable_headers()->set_content_type("binary/octet-stream");
    copy.mutable_headers()->set_storage_class("STANDARD");
    copy.set_legal_hold(proto::LEGAL_HOLD_OFF);
    EXPECT_EQ(compare(original, copy).text(), "");
}

TEST(ObservedVersion, AllDifferencesAreNamed) {
    VersionComparison found = compare_versions(observed_in_listing({.etag = "a", .size = 1}),
                                               observed_in_listing({.etag = "b", .size = 2}));
    found.add_wrong_order();
    EXPECT_EQ(found.text(), "it differs in ETag, size (original: 1 byte; copy: 2 bytes), order");
}

TEST(ObservedVersion, OfAMarkerOnlyTheDateCounts) {
    const ObservedVersion marker{.is_marker = true, .modified_ms = 1, .etag = "a"};
    EXPECT_TRUE(compare_versions(marker, {.is_marker = true, .modified_ms = 1}).is_equal());
    EXPECT_FALSE(compare_versions(marker, {.is_marker = true, .modified_ms = 2}).is_equal());
    EXPECT_EQ(compare_versions(marker, {.modified_ms = 1}).text(),
              "it differs in kind (only the original is a delete marker)");
}

TEST(ObservedVersion, WhatIsNotKnownOfTheCopyIsNotEqual) {
    const ObservedVersion known{.size = 1, .tags = ObservedVersion::Pairs(), .is_held = false};
    EXPECT_EQ(compare_versions(known, {.size = 1, .is_held = true}).text(),
              "the copy does not show its tags");
    EXPECT_EQ(compare_versions(known, {.size = 2}).verdict(), Verdict::kDifferent);
    EXPECT_TRUE(compare_versions({.size = 1}, known).is_equal());
}

TEST(ObservedVersion, ALockOfTheCopyMayOnlyBeStronger) {
    const auto verdict = [](ObservedVersion::Retention original, ObservedVersion::Retention copy) {
        return compare_versions({.retention = original}, {.retention = copy}).verdict();
    };
    constexpr auto kSoft = proto::RETENTION_GOVERNANCE;
    constexpr auto kHard = proto::RETENTION_COMPLIANCE;
    EXPECT_EQ(verdict({kSoft, 5}, {kSoft, 5}), Verdict::kEqual);
    EXPECT_EQ(verdict({kSoft, 5}, {kSoft, 6}), Verdict::kLockedMore);
    EXPECT_EQ(verdict({kSoft, 5}, {kHard, 5}), Verdict::kDifferent);
    EXPECT_EQ(verdict({}, {kHard, 5}), Verdict::kLockedMore);
    EXPECT_EQ(verdict({kSoft, 5}, {kHard, 4}), Verdict::kDifferent);
    EXPECT_EQ(verdict({kHard, 5}, {kSoft, 6}), Verdict::kDifferent);
    EXPECT_EQ(verdict({kSoft, 5}, {}), Verdict::kDifferent);
    EXPECT_EQ(compare_versions({.is_held = true}, {.is_held = false}).text(),
              "it differs in legal hold");
    EXPECT_EQ(compare_versions({.is_held = false}, {.is_held = true}).text(),
              "the copy is locked more, by its legal hold");
}

}  // namespace
}  // namespace hamster::transfer::seen_version_test
