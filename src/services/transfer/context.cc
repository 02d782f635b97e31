#include "transfer/context.h"

namespace hamster::transfer {

s3::Context Context::for_s3() const {
    return {.world = world,
            .metadata = metadata,
            .objects = objects,
            .settings = s3,
            .metrics = metrics,
            .keys = key_ring};
}

}  // namespace hamster::transfer
