// Any bytes as a label and as a tally, also behind a right checksum.
#include "base/assert.h"
#include "base/file_checksum.h"
#include "disks/mirror/label_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    const std::string raw(reinterpret_cast<const char*>(data), size);
    std::string length;
    base::put_be64(length, base::kFileChecksumBytes + size);
    for (const std::string& bytes : {raw, length + base::with_checksum(raw)}) {
        const auto label = disks::decode_label(bytes);
        HAMSTER_ASSERT(!label || disks::decode_label(disks::encode_label(*label)).has_value());
        const disks::MirrorState mirror_state = disks::decode_mirror_state(bytes);
        HAMSTER_ASSERT(disks::decode_mirror_state(disks::encode_mirror_state(mirror_state)).count ==
                       mirror_state.count);
    }
    return 0;
}
