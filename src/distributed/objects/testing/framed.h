// For tests and the fuzzer: packs and unpacks a body in memory.
#pragma once

#include <string>
#include <string_view>

#include "base/assert.h"
#include "objects/compression/frames.h"

namespace hamster::objects::testing {

inline std::string framed(std::string_view plain) {
    Compressor packer;
    std::string stored;
    for (std::size_t at = 0; at < plain.size(); at += kFrameBytes) {
        const base::Bytes frame = base::as_bytes(plain.substr(at, kFrameBytes));
        const base::Buffer packed = packer.add(frame, packer.is_worth_a_try(frame));
        stored += base::as_text(packed.empty() ? frame : packed.bytes());
    }
    if (packer.has_packed()) stored += base::as_text(packer.table());
    HAMSTER_ASSERT(stored.size() == packer.framed_size());
    return stored;
}

inline Result<std::string> unframed(std::string_view stored, std::uint64_t plain_size,
                                    ByteRange wanted) {
    TRY_ASSIGN(Decompressor unpacker, Decompressor::of(stored.size(), plain_size, wanted));
    const auto read = [&] {
        std::string bytes;
        for (const ByteRange range : unpacker.ranges()) {
            HAMSTER_ASSERT(range.length > 0 && range.offset + range.length <= stored.size());
            bytes += stored.substr(range.offset, range.length);
        }
        return bytes;
    };
    if (unpacker.must_look_up()) {
        TRY(unpacker.step(base::Buffer::copy_of(base::as_bytes(read()))));
    }
    const std::string bytes = read();
    base::Bytes rest = base::as_bytes(bytes);
    std::string plain;
    while (!unpacker.is_done()) {
        const std::size_t n = unpacker.step_bytes();
        HAMSTER_ASSERT(n <= rest.size());
        TRY_ASSIGN(const base::Buffer some, unpacker.step(base::Buffer::copy_of(rest.first(n))));
        plain += base::as_text(some.bytes());
        rest = rest.subspan(n);
    }
    HAMSTER_ASSERT(rest.empty() && plain.size() == wanted.length);
    return plain;
}

}  // namespace hamster::objects::testing
