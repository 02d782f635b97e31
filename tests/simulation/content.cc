#include "content.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "base/encoding.h"
#include "crypto/digest.h"
#include "runtime/prng.h"

namespace hamster::simulation {

namespace {

// Of `place` alone, so that the rest of a piece is a piece too.
std::uint64_t shrinking_word(std::uint64_t place) {
    constexpr std::uint64_t kStretchWords = 40'000;
    const std::uint64_t index = place / 0x9E37ULL;
    const std::uint64_t kind = runtime::mix64(index / kStretchWords) % 4;
    if (kind == 0) return runtime::mix64(place);
    if (kind == 1) return runtime::mix64(index / 64);         // to almost nothing
    return runtime::mix64(place) & 0x1F1F'1F1F'1F1F'1F1FULL;  // long ones still get shards
}

void fill(Piece piece, std::uint64_t offset, std::uint64_t length, char* out) {
    const auto word_at = [piece](std::uint64_t at) {
        const std::uint64_t place = piece.seed + at / 8 * 0x9E37ULL;
        return piece.shrinks ? shrinking_word(place) : runtime::mix64(place);
    };
    const auto byte_at = [&](std::uint64_t at) {
        return std::bit_cast<std::array<char, 8>>(word_at(at))[at % 8];
    };
    const std::uint64_t end = offset + length;
    while (offset < end && offset % 8 != 0) *out++ = byte_at(offset++);
    for (; offset + 8 <= end; offset += 8, out += 8) {
        const std::uint64_t word = word_at(offset);
        std::memcpy(out, &word, 8);
    }
    while (offset < end) *out++ = byte_at(offset++);
}

}  // namespace

std::uint64_t size_of(const Content& content) {
    std::uint64_t size = 0;
    for (const Piece& piece : content) size += piece.size;
    return size;
}

std::string bytes_of(const Content& content, std::uint64_t offset, std::uint64_t length) {
    std::string out(length, '\0');
    std::uint64_t filled = 0;
    for (const Piece& piece : content) {
        if (offset >= piece.size) {
            offset -= piece.size;
            continue;
        }
        const std::uint64_t n = std::min(length - filled, piece.size - offset);
        fill(piece, offset, n, out.data() + filled);
        filled += n;
        offset = 0;
        if (filled == length) break;
    }
    out.resize(filled);
    return out;
}

std::string bytes_of(const Piece& piece) { return bytes_of(Content{piece}, 0, piece.size); }

std::size_t first_difference(const Content& content, std::uint64_t offset, std::string_view bytes) {
    const std::string expected = bytes_of(content, offset, bytes.size());
    if (expected == bytes) return std::string::npos;
    const auto at = std::mismatch(expected.begin(), expected.end(), bytes.begin(), bytes.end());
    return static_cast<std::size_t>(at.first - expected.begin());
}

std::string plain_etag(const Piece& piece) {
    return base::hex_encode(base::as_bytes(crypto::md5(base::as_bytes(bytes_of(piece)))));
}

std::string composite_etag(const Content& parts) {
    std::string sums;
    for (const Piece& part : parts) sums += crypto::md5(base::as_bytes(bytes_of(part)));
    return base::hex_encode(base::as_bytes(crypto::md5(base::as_bytes(sums)))) + "-" +
           std::to_string(parts.size());
}

}  // namespace hamster::simulation
