// Any bytes as the export of a MinIO's users: no crash, and a refusal is kInvalid and readable.
#include <cstdint>

#include "base/assert.h"
#include "base/encoding.h"
#include "importer/minio_iam_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    const auto read = importer::read_minio_iam({reinterpret_cast<const char*>(data), size});
    if (!read) {
        HAMSTER_ASSERT(read.error().code == Code::kInvalid);
        HAMSTER_ASSERT(base::is_valid_utf8(read.error().context));
    }
    return 0;
}
