#include "s3/wire/error.h"

#include <gtest/gtest.h>

#include "runtime/cut_off.h"

namespace hamster::s3 {
namespace {

TEST(FromError, ADiskThatHasGoneOutOfUseIsNoInternalError) {
    const Error cut_off = runtime::cut_off_error("/mnt/a", "it hangs").error();
    EXPECT_EQ(from_error(cut_off).code, ErrorCode::kServiceUnavailable);
    EXPECT_EQ(from_error({Code::kIo, "Input/output error"}).code, ErrorCode::kInternalError);
}

}  // namespace
}  // namespace hamster::s3
