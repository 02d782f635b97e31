// MD5 in the vectors of AVX2.
#include "crypto/lane_md5.inl"

namespace hamster::crypto {

void md5_in_8_lanes(const Lane* lanes, size_t count, size_t blocks) {
    if (count <= 4) {
        md5_in_4_lanes(lanes, count, blocks);
    } else {
        run_together(blocks, Md5Of<Words8>(lanes, count));
    }
}

}  // namespace hamster::crypto
