#include "meta/view/outline.h"

#include <gtest/gtest.h>

#include "meta/testing/scene.h"
#include "runtime/prng.h"

namespace hamster::meta {
namespace {

using namespace testing;

// `odd`: makes some parts empty, larger, or longer in the row; null: all have 100 bytes.
proto::Version version_in_parts(std::uint32_t count, runtime::Prng* odd = nullptr) {
    const auto is_odd = [odd] { return odd != nullptr && odd->below(8) == 0; };
    proto::Version version;
    version.set_etag("BBBB");  // the tag of a part
    version.set_owner("behind the parts");
    version.set_pairing(7);
    for (std::uint32_t number = 1; number <= count; ++number) {
        proto::Part& part = *version.add_parts();
        part.set_number(number);
        if (is_odd()) continue;
        part.set_blob_id(id16('B', number));
        part.set_size(is_odd() ? 1 + odd->below(5ULL << 30) : 100);
        if (is_odd()) part.mutable_checksum()->set_value(std::string(odd->below(200), 'B'));
        version.set_size(version.size() + part.size());
    }
    return version;
}

TEST(VersionOutline, FindsEachPartByItsIndexAndByItsBytes) {
    runtime::Prng dice(1);
    BareReplica replica;
    for (const std::uint32_t count : {0U, 1U, 2U, 3U, 20U, 300U, 1001U}) {
        const proto::Version version = version_in_parts(count, &dice);
        const std::string row = version.SerializeAsString();
        VersionOutline outline =
            VersionOutline::parse(replica.view().rows(), std::to_string(count), row).value();
        ASSERT_EQ(outline.part_count(), count);
        std::uint64_t offset = 0;
        for (const proto::Part& part : version.parts()) {
            std::vector<PartSpan> spans{outline.parts_from(part.number() - 1, 1).value()};
            if (part.size() > 0) {
                spans.push_back(outline.parts_with(offset, part.size()).value());
                spans.push_back(outline.parts_with(offset + part.size() - 1, 1).value());
            }
            for (const PartSpan& span : spans) {
                ASSERT_EQ(span.parts.size(), 1U);
                EXPECT_EQ(span.parts[0].SerializeAsString(), part.SerializeAsString());
                EXPECT_EQ(span.offset, offset);
            }
            offset += part.size();
        }
        EXPECT_EQ(outline.parts_from(0, 2000)->parts.size(), count);
        EXPECT_TRUE(outline.parts_from(count, 1)->parts.empty());
        EXPECT_EQ(std::move(outline).take_whole()->SerializeAsString(), row);
    }
}

TEST(VersionOutline, AgreesWithProtobufAboutAnyBytes) {
    runtime::Prng dice(2);
    BareReplica replica;
    for (int round = 0; round < 5000; ++round) {
        std::string row = version_in_parts(6, &dice).SerializeAsString();
        if (round % 5 == 0) row += row;  // parts in two places
        row[dice.below(row.size())] = static_cast<char>(dice.below(256));
        if (round % 3 == 0) row.resize(dice.below(row.size()));
        proto::Version version;
        const bool is_version = version.ParseFromString(row);
        auto outline = VersionOutline::parse(replica.view().rows(), "row", row);
        ASSERT_TRUE(outline || !is_version) << round;
        if (!outline) continue;
        EXPECT_EQ(outline->parts_from(0, 100).has_value(), is_version) << round;
        const auto whole = std::move(*outline).take_whole();
        ASSERT_EQ(whole.has_value(), is_version) << round;
        if (whole) EXPECT_EQ(whole->SerializeAsString(), version.SerializeAsString()) << round;
    }
}

struct WatchedRows final : kv::Snapshot {
    explicit WatchedRows(std::shared_ptr<const kv::Snapshot> of) : rows(std::move(of)) {}
    [[nodiscard]] Result<std::optional<std::string>> get(std::string_view key) const override {
        auto value = rows->get(key);
        copied_bytes += value.value().value_or("").size();
        return value;
    }
    [[nodiscard]] std::unique_ptr<kv::Iterator> iterate_below(std::string_view end) const override {
        last_end = end;
        return rows->iterate_below(end);
    }
    [[nodiscard]] bool is_large(std::string_view key) const override { return rows->is_large(key); }

    std::shared_ptr<const kv::Snapshot> rows;
    mutable std::size_t copied_bytes = 0;
    mutable std::string last_end;
};

class ManyParts : public ::testing::Test {
  protected:
    // 0: erases it.
    View write(std::uint32_t parts) {
        const std::string row = version_row(bucket_, "a/key", {});
        const auto batch = replica_.store().batch();
        batch->erase(row);
        if (parts > 0) batch->put(row, version_in_parts(parts).SerializeAsString());
        EXPECT_TRUE(replica_.store().write(*batch));
        rows_ = std::make_shared<WatchedRows>(replica_.store().snapshot());
        return View(rows_);
    }
    std::optional<VersionOutline> find(const View& view) {
        return VersionOutline::find(view, bucket_, "a/key", std::nullopt).value();
    }

    BareReplica replica_;
    const BucketId bucket_ = as_id<BucketId>(kBucket);
    std::shared_ptr<WatchedRows> rows_;
};

TEST_F(ManyParts, AreCopiedOnceAndOnlyThoseOfARangeAreParsed) {
    const View view = write(10'000);
    ASSERT_TRUE(find(view));
    rows_->copied_bytes = 0;
    const VersionOutline outline = find(view).value();
    EXPECT_EQ(rows_->copied_bytes, 0U);
    EXPECT_EQ(outline.head().parts_size(), 1);
    EXPECT_EQ(outline.head().owner(), "behind the parts");
    const PartSpan span = outline.parts_with(900'099, 2).value();
    EXPECT_EQ(span.parts.size(), 2U);
    EXPECT_EQ(span.offset, 900'000U);
}

TEST_F(ManyParts, AreSteppedOverOnlyOnce) {
    const View view = replica_.view();
    std::string value = version_in_parts(10'000).SerializeAsString();
    ASSERT_TRUE(VersionOutline::parse(view.rows(), "row", value));
    std::fill_n(value.begin() + 100, value.size() * 9 / 10, '\xff');  // who reads these fails
    const VersionOutline outline = VersionOutline::parse(view.rows(), "row", value).value();
    EXPECT_EQ(outline.part_count(), 10'000U);
    EXPECT_EQ(outline.parts_with(999'999, 1).value().parts.at(0).number(), 10'000U);
    EXPECT_EQ(outline.parts_from(9999, 1).value().offset, 999'900U);
}

TEST_F(ManyParts, AreNotFoundByTheIndexOfAnotherRowOfTheSameLength) {
    proto::Version version = version_in_parts(10'000);
    const std::string row = version_row(bucket_, "a/key", {});
    std::vector<View> views;
    for (std::uint64_t more = 0; more < 3; ++more) {
        version.mutable_parts(1)->set_size(100 + more);
        const auto batch = replica_.store().batch();
        batch->put(row, version.SerializeAsString());
        ASSERT_TRUE(replica_.store().write(*batch));
        views.push_back(replica_.view());
        for (const std::uint64_t at : {0UL, more, more, 0UL}) {
            EXPECT_EQ(find(views[at]).value().parts_from(9999, 1).value().offset, 999'900 + at);
        }
        EXPECT_TRUE(replica_.store().get(row).value() == version.SerializeAsString());
    }
}

TEST_F(ManyParts, AreThoseOfTheView) {
    const View first = write(10'000);
    ASSERT_TRUE(find(first));
    EXPECT_EQ(find(write(2)).value().part_count(), 2U);
    EXPECT_FALSE(find(write(0)));
    EXPECT_EQ(find(first).value().part_count(), 10'000U);
}

TEST_F(ManyParts, AreLeftOutOfAListingWhichEndsAtItsPrefix) {
    const View view = write(10'000);
    ListQuery query;
    query.prefix = "a/";
    EXPECT_EQ(view.list_versions(bucket_, query, {})->entries.at(0).version.parts_size(), 10'000);
    query.only_heads = true;
    EXPECT_EQ(view.list_versions(bucket_, query, {})->entries.at(0).version.parts_size(), 1);
    EXPECT_EQ(rows_->last_end, versions_of_bucket(bucket_) + "a0");
}

}  // namespace
}  // namespace hamster::meta
