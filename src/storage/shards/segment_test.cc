// The table of segments. A node has tens of thousands, and changes the table for each new one.
#include "shards/segment.h"

#include <gtest/gtest.h>

#include "shards/store_metrics.h"

namespace hamster::shards {
namespace {

TEST(SegmentTable, AChangeCopiesNoOtherEntry) {
    base::Metrics metrics;
    StoreMetrics meters(&metrics);
    SegmentTable table(&meters);
    const auto put = [&table](std::uint32_t id, std::uint64_t generation) {
        table.put(std::make_shared<Segment>(id, Lane::kSmall, generation, nullptr));
    };
    put(1, 1);
    const SegmentRef* const entry = &table.all().at(1);
    put(2, 1);
    EXPECT_EQ(&table.all().at(1), entry);
    put(2, 2);  // recycled
    EXPECT_EQ(&table.all().at(1), entry);
    EXPECT_EQ(table.find(2)->generation, 2U);
    table.erase(2);
    EXPECT_EQ(&table.all().at(1), entry);
    EXPECT_EQ(table.find(2), nullptr);
    EXPECT_EQ(meters.stats().segments, 1U);
}

}  // namespace
}  // namespace hamster::shards
