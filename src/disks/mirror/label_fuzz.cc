// Any bytes as a label and as a tally, also behind a right checksum.
#include "base/assert.h"
#include "base/summed.h"
#include "disks/mirror/label_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    const std::string raw(reinterpret_cast<const char*>(data), size);
    std::string length;
    base::put_be64(length, base::kSumOfFileBytes + size);
    for (const std::string& bytes : {raw, length + base::with_sum(raw)}) {
        const auto label = disks::decode_label(bytes);
        HAMSTER_ASSERT(!label || disks::decode_label(disks::encode_label(*label)).has_value());
        const disks::Tally tally = disks::decode_tally(bytes);
        HAMSTER_ASSERT(disks::decode_tally(disks::encode_tally(tally)).count == tally.count);
    }
    return 0;
}
