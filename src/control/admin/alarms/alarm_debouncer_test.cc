#include "admin/alarms/alarm_debouncer.h"

#include <gtest/gtest.h>

#include "admin/alarms/recent_count.h"

namespace hamster::admin::active_alarms_test {
namespace {

// One look a second, at which the alarm is found (x) or not (.). Answers when it began (B) and
// ended (E), and stood in between (-).
std::string course_of(std::string_view looks) {
    AlarmDebouncer alarms;
    std::string course;
    runtime::Time now{};
    for (const char look : looks) {
        now = now + std::chrono::seconds(1);
        Alarms found;
        if (look == 'x') found.raise(AlarmId::kNodeDown, "n3", "silent for " + course);
        const AlarmDebouncer::Changes changes = alarms.update(found.all(), now);
        course += !changes.begun.empty()           ? 'B'
                  : !changes.ended.empty()         ? 'E'
                  : alarms.active_alarms().empty() ? ' '
                                                   : '-';
    }
    return course;
}

TEST(AlarmDebouncer, OneBeginsAndEndsOnceThoughItsTextChanges) {
    EXPECT_EQ(course_of("xxxxxx......xxxx"), "   B------E    B");
}

TEST(AlarmDebouncer, AFlickerNeitherBeginsNorEndsOne) {
    EXPECT_EQ(course_of("xxx.xxx.xx"), "          ");
    EXPECT_EQ(course_of("xxxx....x....x"), "   B----------");
}

TEST(AlarmDebouncer, EachSubjectHasItsOwn) {
    AlarmDebouncer alarms;
    Alarms found;
    found.raise(AlarmId::kNodeDown, "n2", "");
    alarms.update(found.all(), {0});
    found.raise(AlarmId::kNodeDown, "n3", "");
    const auto begun = alarms.update(found.all(), {AlarmDebouncer::kBeginsAfter.count()}).begun;
    ASSERT_EQ(begun.size(), 1U);
    EXPECT_EQ(begun[0].subject, "n2");
}

TEST(AlarmDebouncer, OneThatBecomesCriticalBeginsAgain) {
    AlarmDebouncer alarms;
    Alarms found;
    found.raise(AlarmId::kCertificateEnds, "n2", "it ends soon");
    const runtime::Time later{AlarmDebouncer::kBeginsAfter.count()};
    alarms.update(found.all(), {0});
    EXPECT_EQ(alarms.update(found.all(), later).begun.size(), 1U);
    found.raise(AlarmId::kCertificateEnds, "n2", "it has ended", true);
    EXPECT_EQ(alarms.update(found.all(), later).begun.size(), 1U);
    EXPECT_TRUE(alarms.update(found.all(), later).begun.empty());
}

TEST(RecentCount, GrowthIsForgottenAfterADay) {
    constexpr std::uint64_t kHour = 3600;
    RecentCount count;
    EXPECT_EQ(count.update(0, 1), 0U);
    EXPECT_EQ(count.update(3, kHour - 1), 3U);
    EXPECT_EQ(count.update(5, 10 * kHour), 5U);
    EXPECT_EQ(count.update(5, 25 * kHour - 1), 5U);
    EXPECT_EQ(count.update(5, 25 * kHour), 2U);
    EXPECT_EQ(count.update(5, 35 * kHour), 0U);
    EXPECT_EQ(count.update(6, 1000 * kHour), 1U);
}

}  // namespace
}  // namespace hamster::admin::active_alarms_test
