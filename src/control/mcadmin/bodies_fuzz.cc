// Any bytes as a line of settings, as an encrypted body, and as the text of one.
#include <cstdint>

#include "base/assert.h"
#include "crypto/password_box.h"
#include "mcadmin/config_line.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    for (const auto& line : {mcadmin::parse_config_line(text), mcadmin::parse_config_keys(text)}) {
        if (!line) continue;
        for (const auto& one : line->values) HAMSTER_ASSERT(text.contains(one.first));
    }
    static crypto::OsKeySource random;
    const crypto::BoxKey key{
        crypto::kdf_params_of_box(text).value_or(crypto::new_box_kdf_params(&random)),
        random.key()};
    HAMSTER_ASSERT(!crypto::open_box(key, text));
    HAMSTER_ASSERT(crypto::open_box(key, crypto::seal_box(key, &random, text)) == text);
    return 0;
}
