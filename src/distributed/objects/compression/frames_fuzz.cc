// Any bytes as a compressed body: no crash, no read outside of it, and a range agrees with the
// whole. And any bytes as a plain body come back.
// The input: plain size - 1, offset and length - 1, four bytes each; one byte that puts a raw frame
// of zeros in front, so that the body is not a short one; the stored bytes.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/encoding.h"
#include "objects/testing/framed.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    using objects::testing::unframed;
    constexpr std::size_t kHead = 13;
    if (size < kHead) return 0;
    const base::Bytes input = std::as_bytes(std::span(data, size));
    const std::uint64_t plain_size = 1 + base::load_le32(input.data()) % (8 * objects::kFrameBytes);
    const std::uint64_t offset = base::load_le32(input.data() + 4) % plain_size;
    const std::uint64_t length = 1 + base::load_le32(input.data() + 8) % (plain_size - offset);
    std::string stored(data[12] == 1 ? objects::kFrameBytes : 0, '\0');
    stored += base::as_text(input.subspan(kHead));
    const auto part = unframed(stored, plain_size, {offset, length});
    const auto whole = unframed(stored, plain_size, {0, plain_size});
    if (whole) HAMSTER_ASSERT(part == whole->substr(offset, length));

    const std::string packed = objects::testing::framed(stored);
    const objects::ByteRange all{0, stored.size()};
    HAMSTER_ASSERT(packed == stored || unframed(packed, all.length, all) == stored);
    return 0;
}
