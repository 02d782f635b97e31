#include "crypto/lanes.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "base/encoding.h"
#include "crypto/digest.h"

namespace hamster::crypto {
namespace {

// Bytes that look random; the same on every run.
std::vector<std::byte> lane_noise(std::size_t size) {
    std::vector<std::byte> out(size);
    std::uint64_t state = size;
    for (std::byte& b : out) {
        state = state * 6364136223846793005ULL + 1442695040888963407ULL;
        b = static_cast<std::byte>(state >> 56U);
    }
    return out;
}

// Hashes the messages side by side. Each leaves when it has no whole block left.
void expect_equals_openssl(const LaneKernel& kernel, const std::vector<Bytes>& messages) {
    std::vector<LaneState> states(messages.size());
    for (std::size_t done = 0;;) {
        std::vector<Lane> lanes;
        lanes.reserve(messages.size());
        std::size_t blocks = SIZE_MAX;
        for (std::size_t i = 0; i < messages.size(); ++i) {
            if (messages[i].size() < done + kLaneBlock) continue;
            lanes.push_back({&states[i], messages[i].data() + done});
            blocks = std::min(blocks, (messages[i].size() - done) / kLaneBlock);
        }
        if (lanes.empty()) break;
        kernel.advance(lanes.data(), lanes.size(), blocks);
        done += blocks * kLaneBlock;
    }
    for (std::size_t i = 0; i < messages.size(); ++i) {
        const Bytes message = messages[i];
        const LaneDigests got = finish_lane(
            kernel, states[i], message.last(message.size() % kLaneBlock), message.size());
        ASSERT_EQ(got.md5, md5(message)) << kernel.name << ' ' << i << ' ' << message.size();
        ASSERT_EQ(got.sha256, kernel.does_sha256 ? sha256(message) : "")
            << kernel.name << ' ' << i << ' ' << message.size();
    }
}

TEST(LaneKernels, EqualOpenSslAtAllLengthsAlignmentsAndCounts) {
    const std::vector<std::byte> data = lane_noise(1024);
    for (const LaneKernel& kernel : lane_kernels()) {
        for (std::size_t count = 1; count <= kernel.lanes; ++count) {
            for (std::size_t offset = 0; offset < 16; ++offset) {
                for (std::size_t size = 0; size <= 3 * kLaneBlock; ++size) {
                    std::vector<Bytes> messages(count);
                    for (std::size_t i = 0; i < count; ++i) {
                        messages[i] = Bytes(data).subspan(offset + 67 * i, size);
                    }
                    ASSERT_NO_FATAL_FAILURE(expect_equals_openssl(kernel, messages));
                }
            }
        }
    }
}

// Each message ends with its memory, so that a sanitizer sees a read beyond it.
TEST(LaneKernels, EqualOpenSslWhenLongMessagesEndOneByOne) {
    for (const LaneKernel& kernel : lane_kernels()) {
        std::vector<std::vector<std::byte>> data(kernel.lanes);
        for (std::size_t i = 0; i < data.size(); ++i) {
            data[i] = lane_noise(1'000'000 + (i * 3 % data.size()) * 10'016);
        }
        expect_equals_openssl(kernel, {data.begin(), data.end()});
    }
}

// The values are those of Python's hashlib.
TEST(LaneKernels, CountMoreThan32BitsOfBits) {
    const LaneKernel& kernel = lane_kernel(true);
    const std::vector<std::byte> data = lane_noise(1 << 20);
    constexpr std::uint64_t kTimes = 513;
    LaneState state;
    const Lane lane = {&state, data.data()};
    for (std::uint64_t i = 0; i < kTimes; ++i) kernel.advance(&lane, 1, data.size() / kLaneBlock);
    const LaneDigests got = finish_lane(kernel, state, {}, kTimes * data.size());
    EXPECT_EQ(base::hex_encode(base::as_bytes(got.md5)), "0918b977423094c7284b9ece5a6168a5");
    if (!kernel.does_sha256) return;
    EXPECT_EQ(base::hex_encode(base::as_bytes(got.sha256)),
              "c818b73fe04a22c77dc29644b892f709a3e865d029e653be45fcf70ece61eda8");
}

TEST(LaneKernels, DoSha256OnlyIfItIsWanted) {
    EXPECT_FALSE(lane_kernel(false).does_sha256);
    EXPECT_EQ(lane_kernel(true).does_sha256,
              std::ranges::any_of(lane_kernels(), &LaneKernel::does_sha256));
}

}  // namespace
}  // namespace hamster::crypto
