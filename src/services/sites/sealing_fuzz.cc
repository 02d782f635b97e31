// Any bytes as the token of a site, as an envelope, and as its content.
#include <algorithm>
#include <cstdint>

#include "base/assert.h"
#include "sites/envelope.h"
#include "sites/token.h"

namespace {

struct ZeroNonces final : hamster::crypto::KeySource {
    void fill(hamster::base::MutableBytes out) override { std::ranges::fill(out, std::byte{}); }
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const auto token = sites::read_site_token(text);
    HAMSTER_ASSERT(token ? sites::read_site_token(sites::write_site_token(*token)) == *token
                         : token.error().code == Code::kInvalid);
    const sites::Envelopes envelopes("a key that has sealed no seed");
    const auto opened = envelopes.open(text);
    HAMSTER_ASSERT(opened || opened.error().code == Code::kCorrupt);
    ZeroNonces nonces;
    HAMSTER_ASSERT(envelopes.open(envelopes.seal(&nonces, text, text), text) == text);
    return 0;
}
