#include "meta/replica/store_state.h"

#include <gtest/gtest.h>

namespace hamster::meta {
namespace {

TEST(StoreState, AFailureOutlastsADoubt) {
    for (const bool fails_first : {true, false}) {
        StoreState state;
        if (fails_first) state.fail();
        EXPECT_FALSE(state.is_in_doubt());
        state.begin_doubt(Doubt::kRowsDiffer);
        EXPECT_EQ(state.can_be_flushed(), !fails_first);
        if (!fails_first) state.fail();
        EXPECT_EQ(state.doubt(), Doubt::kRowsDiffer);
        state.end_doubt();
        EXPECT_FALSE(state.is_in_doubt());
        EXPECT_FALSE(state.can_be_flushed());
        EXPECT_FALSE(state.is_sound());
    }
}

TEST(StoreState, NewRowsEndAFailureButNoDoubt) {
    StoreState state;
    state.fail();
    state.take_new_rows();
    EXPECT_TRUE(state.is_sound());
    state.fail();
    state.begin_doubt(Doubt::kStoreDamaged);
    state.take_new_rows();
    EXPECT_TRUE(state.can_be_flushed());
    EXPECT_EQ(state.doubt(), Doubt::kStoreDamaged);
    state.end_doubt();
    EXPECT_TRUE(state.is_sound());
}

TEST(StoreState, WithoutRowsItIsInDoubtAndNeverFlushed) {
    StoreState state;
    state.lose_rows();
    state.fail();
    EXPECT_TRUE(state.lacks_rows());
    EXPECT_EQ(state.doubt(), Doubt::kStoreDamaged);
    EXPECT_FALSE(state.can_be_flushed());
    state.take_new_rows();
    EXPECT_FALSE(state.lacks_rows());
    EXPECT_TRUE(state.is_in_doubt());
    state.end_doubt();
    EXPECT_TRUE(state.is_sound());
}

}  // namespace
}  // namespace hamster::meta
