// Takes lock time over a restart (docs/adr/0024). A node writes down where lock time stands, and
// how long the machine has run by then. In the same boot that tells lock time at any later moment,
// so the file is written only when lock time gains on the machine's clock, and at a stop. In
// another boot it tells how far lock time had come. Losing the file only makes locks last longer.
// Format: docs/formats/data-directory.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "proto/raft.pb.h"
#include "runtime/world.h"

namespace hamster::meta {

// It is at least so late now, by lock time. Never later than the machine's date, `unix_ms`: clones
// of a running machine share a boot id, but not their uptime.
std::uint64_t time_proven_by(const proto::TimeNote& note, const runtime::Uptime& uptime,
                             std::uint64_t unix_ms);

// nullopt: there is none that can be used.
runtime::Task<std::optional<proto::TimeNote>> read_time_note(runtime::Disk* disk, std::string dir);
runtime::Task<Result<void>> write_time_note(runtime::Disk* disk, std::string dir,
                                            proto::TimeNote note);

}  // namespace hamster::meta
