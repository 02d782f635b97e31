#include "admin/alerts/ledger.h"

#include <gtest/gtest.h>

#include "base/encoding.h"

namespace hamster::admin::alert_ledger_test {
namespace {

constexpr std::uint64_t kDayMs = 24ULL * 3'600'000;
constexpr std::uint64_t kNowMs = 1000 * kDayMs;

proto::AlertLedger with_entry(std::uint64_t revision, bool has_ended,
                              std::uint64_t told_ms = kNowMs) {
    proto::AlertLedger ledger;
    LedgerEntry& entry = *ledger.add_entries();
    entry.set_name("a");
    entry.set_revision(revision);
    entry.set_has_ended(has_ended);
    entry.set_told_ms(told_ms);
    return ledger;
}

// Merges in both directions, which must give the same result.
proto::AlertLedger merged(const proto::AlertLedger& one, const proto::AlertLedger& other) {
    proto::AlertLedger first = one;
    proto::AlertLedger second = other;
    merge_ledger(other, kNowMs, &first);
    merge_ledger(one, kNowMs, &second);
    EXPECT_EQ(first.SerializeAsString(), second.SerializeAsString());
    EXPECT_FALSE(merge_ledger(second, kNowMs, &first));
    return first;
}

TEST(AlertLedger, TheHigherRevisionWinsAndThenTheLaterMessage) {
    EXPECT_TRUE(
        merged(with_entry(1, false), with_entry(2, true, kNowMs - 5)).entries(0).has_ended());
    EXPECT_FALSE(
        merged(with_entry(2, false), with_entry(2, true, kNowMs - 5)).entries(0).has_ended());
}

TEST(AlertLedger, AnOldEndGoesAndHidesNothing) {
    const proto::AlertLedger old = with_entry(6, true, kNowMs - kDayMs);
    EXPECT_EQ(merged(old, {}).entries_size(), 0);
    EXPECT_EQ(merged(old, with_entry(1, false)).entries(0).revision(), 1U);
}

TEST(AlertLedger, AnAttemptByAWrongClockDoesNotStay) {
    proto::AlertLedger wrong;
    wrong.set_tried_ms(kNowMs + kDayMs);
    wrong.set_error("refused");
    proto::AlertLedger right;
    right.set_tried_ms(kNowMs);
    EXPECT_EQ(merged(wrong, right).error(), "");
}

TEST(AlertLedger, HasTheseExactBytes) {
    proto::AlertState state;
    *state.add_ledgers() = with_entry(2, true, 3);
    state.mutable_ledgers(0)->set_destination(1);
    EXPECT_EQ(base::hex_encode(base::as_bytes(state.SerializeAsString())),
              "221409010000000000000012090a0161280238034001");
}

}  // namespace
}  // namespace hamster::admin::alert_ledger_test
