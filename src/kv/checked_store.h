// A store whose scans are not trusted (docs/adr/0055). After an iterator has moved, it seeks the
// same place anew, which asks every level of the store again. If the two disagree, the scan ends
// with kCorrupt and the store is damaged. No later seek clears an error. Private to the room.
#pragma once

#include <memory>

#include "kv/store.h"

namespace hamster::kv {

std::unique_ptr<Store> checked_store(std::unique_ptr<Store> store);

}  // namespace hamster::kv
