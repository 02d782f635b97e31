#include "runtime/framed_read.h"

#include <cstring>
#include <utility>

#include "base/hash.h"

namespace hamster::runtime {

Task<FramedRead> read_framed(File* file, RecordLayout framing) {
    if (auto* const able = dynamic_cast<FramingFile*>(file)) return able->read_framed(framing);
    return read_and_unframe(file, framing);
}

std::optional<bool> is_on_slow_device(const File* file) {
    const auto* const able = dynamic_cast<const FramingFile*>(file);
    return able != nullptr ? std::optional(able->is_on_slow_device()) : std::nullopt;
}

Task<FramedRead> read_and_unframe(File* file, RecordLayout framing) {
    base::Buffer all(framing.bytes());
    all.resize(framing.bytes());
    CO_TRY_ASSIGN(const std::size_t size, co_await file->read(framing.offset, all.writable()));
    all.resize(size);
    co_return unframe(std::move(all), framing);
}

std::optional<RecordBytes> unframe(base::Buffer all, RecordLayout framing) {
    if (all.size() < framing.bytes()) return std::nullopt;
    const Bytes head = all.bytes().first(framing.head_bytes);
    const Bytes tail = all.bytes().last(framing.tail_bytes);
    RecordBytes out;
    out.frame.assign(head.begin(), head.end());
    out.frame.insert(out.frame.end(), tail.begin(), tail.end());
    if (!head.empty()) std::memmove(all.data(), all.data() + head.size(), framing.payload_bytes);
    all.resize(framing.payload_bytes);
    out.hash = base::xxh3_64(all.bytes());
    out.payload = std::move(all);
    return out;
}

}  // namespace hamster::runtime
