#include "shards/core.h"

#include "base/log.h"

namespace hamster::shards {

void Core::note_written(std::uint64_t bytes, runtime::Time begun, std::uint64_t records) {
    const runtime::Time now = world->clock.now();
    meters.wrote(bytes, static_cast<std::uint64_t>((now - begun).count()), records);
    hang_watch.wrote(now);
}

void Core::poison(Segment* segment, const Error& error) {
    if (segment->poisoned) return;
    segment->poisoned = true;
    segment->sealed = true;
    meters.poisoned_segment();
    LOG_ERROR("shards", "segment {} is not written any more: {}", segment->id, error.context);
}

}  // namespace hamster::shards
