// Holds the table of bucket settings against the protobuf schema and against the form of the file.
// This is the lowest module that sees all three.
#include "meta/view/bucket_settings.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "declaration/file_parts.h"
#include "meta/schema/level_table.h"
#include "meta/view/feed_values.h"

namespace hamster::declaration::bucket_settings_test {
namespace {

using meta::BucketSettingRow;
using proto::BucketSetting;

TEST(BucketSettings, EachFieldOfTheSchemaHasOneRow) {
    const auto& schema = *BucketSetting::descriptor();
    for (int i = 0; i < schema.field_count(); ++i) {
        const auto& field = *schema.field(i);
        EXPECT_EQ(meta::bucket_setting(static_cast<std::uint32_t>(field.number())).kind,
                  field.number())
            << "add a row for " << field.name() << " to meta/view/bucket_settings.cc";
    }
    EXPECT_EQ(std::ssize(meta::bucket_settings()), schema.field_count());
}

TEST(BucketSettings, EachHasNamesOfItsOwn) {
    std::set<std::string_view> names{""};
    std::set<std::string_view> names_in_file{""};
    for (const BucketSettingRow& row : meta::bucket_settings()) {
        EXPECT_TRUE(names.insert(row.name).second) << row.kind;
        EXPECT_TRUE(names_in_file.insert(row.name_in_file).second) << row.kind;
    }
}

TEST(BucketSettings, EachHasAFormWithAWordThatRemovesIt) {
    for (const BucketSettingRow& row : meta::bucket_settings()) {
        const auto* const field = file_form::form_in("buckets").find(row.name_in_file);
        ASSERT_NE(field, nullptr) << "add " << row.name << " to declaration/form_table.cc";
        EXPECT_LT(field->form->word_if_unset, field->form->words.size()) << row.name;
    }
}

TEST(BucketSettings, EachHasTheLevelOfItsField) {
    std::map<std::string, std::uint32_t> levels;
    for (const meta::NamedLevel& named : meta::named_levels()) levels[named.name] = named.level;
    for (const BucketSettingRow& row : meta::bucket_settings()) {
        const auto& field = *BucketSetting::descriptor()->FindFieldByNumber(row.kind);
        EXPECT_EQ(meta::level_of_setting(row.kind), levels[meta::short_name(field.full_name())])
            << row.name;
    }
}

TEST(BucketSettings, NeedConsentAtASecondSiteByDefault) {
    EXPECT_EQ(BucketSettingRow().at_second_site, meta::AtSecondSite::kNeedsConsent);
    EXPECT_EQ(meta::bucket_setting(1000).at_second_site, meta::AtSecondSite::kNeedsConsent);
}

// Replicas of different releases hash the same records.
TEST(BucketSettings, KeepTheirNamesInTheAuditLog) {
    std::string names;
    for (std::uint32_t kind = 0; kind <= BucketSetting::kExpectedWrite; ++kind)
        names += meta::name_of_setting(kind) + " ";
    EXPECT_EQ(names,
              "0 tags cors lifecycle encryption policy public-access ownership acl notifications "
              "audit-reads replication replicas website compression protection expected-write ");
    EXPECT_EQ(meta::name_of_setting(1000), "1000");
}

}  // namespace
}  // namespace hamster::declaration::bucket_settings_test
