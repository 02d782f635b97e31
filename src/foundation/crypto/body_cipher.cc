#include "crypto/body_cipher.h"

#include <array>
#include <boost/endian/conversion.hpp>

#include "base/assert.h"

namespace hamster::crypto {

namespace {

constexpr std::uint32_t kPieces = 0;            // first part of a nonce
constexpr std::uint32_t kLength = 0xFFFF'FFFF;  // the same, of the length

std::array<std::byte, Gcm::kNonceBytes> nonce(std::uint32_t what, std::uint64_t number) {
    std::array<std::byte, Gcm::kNonceBytes> out{};
    auto* const octets = reinterpret_cast<unsigned char*>(out.data());
    boost::endian::store_big_u32(octets, what);
    boost::endian::store_big_u64(octets + sizeof(what), number);
    return out;
}

}  // namespace

std::uint64_t sealed_length(std::uint64_t size) {
    return size + (size + kPieceBytes - 1) / kPieceBytes * kPieceTagBytes;
}

std::uint64_t opened_length(std::uint64_t sealed_size) {
    const std::uint64_t rest = sealed_size % kSealedPieceBytes;
    if (rest != 0 && rest <= kPieceTagBytes) return 0;
    const std::uint64_t pieces = sealed_size / kSealedPieceBytes + (rest == 0 ? 0 : 1);
    return sealed_size - pieces * kPieceTagBytes;
}

void BodyCipher::begin_piece(std::uint64_t number) { gcm_.begin_sealing(nonce(kPieces, number)); }

void BodyCipher::begin_opening(std::uint64_t number) { gcm_.begin_opening(nonce(kPieces, number)); }

Result<void> BodyCipher::end_opening(Bytes tag) {
    if (gcm_.end_opening(tag)) return {};
    return fail(Code::kCorrupt, "an encrypted piece does not fit its key or its place");
}

Result<void> BodyCipher::open(std::uint64_t number, MutableBytes piece) {
    HAMSTER_ASSERT(piece.size() > kPieceTagBytes && piece.size() <= kSealedPieceBytes,
                   piece.size());
    const MutableBytes plain = piece.first(piece.size() - kPieceTagBytes);
    begin_opening(number);
    decrypt(plain, plain);
    return end_opening(piece.last(kPieceTagBytes));
}

Gcm::Tag BodyCipher::length_tag(std::uint64_t size) {
    gcm_.begin_sealing(nonce(kLength, size));
    return gcm_.end_sealing();
}

}  // namespace hamster::crypto
