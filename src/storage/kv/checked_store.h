// A wrapper that detects scans which silently miss rows, as a faulty storage library can cause
// (docs/adr/0055); open() adds it. After an iterator has moved, it seeks the same position again,
// which consults every level of the LSM tree anew. If the two results differ, the scan ends with
// kCorrupt and the store counts as damaged. A later seek does not clear the error. It is private to
// this module.
#pragma once

#include <memory>

#include "kv/store.h"

namespace hamster::kv {

std::unique_ptr<Store> checked_store(std::unique_ptr<Store> store);

}  // namespace hamster::kv
