// What happens when the kernel refuses the process a thread or a file descriptor. That says nothing
// about a disk, so the work waits, and no error reaches the code that judges disks. Thread-safe.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>

#include "runtime/world.h"

namespace hamster::runtime::real {

// Fails with kUnavailable at a limit of tasks. `name` has at most 15 characters.
Result<std::thread> start_thread(std::string_view name, std::move_only_function<void()> run);
// The error of start_thread(), for a library that starts threads itself.
std::unexpected<Error> thread_error(std::error_code error);

bool is_lack_of_descriptors(int error);
// Also a lack of kernel memory, and EAGAIN. Only a call that changes nothing when it fails may be
// repeated after these: a write or a sync may have lost its data.
bool is_shortage(int error);

// The code of an open that has met a shortage. No other error of a system call has it.
inline constexpr Code kShortage = Code::kTooLarge;
// os_error() for a call that creates a descriptor.
std::unexpected<Error> open_error(int error, std::string_view what);

// These pause before a call is repeated, and log `why` now and then. A guarded drive's call must
// have ended before, or the drive would seem to hang.
Task<void> wait_out_shortage(std::string why);
void block_for_shortage(std::string_view why);
// Whether any call has waited like that within `period`.
bool has_had_shortage(Micros period);

}  // namespace hamster::runtime::real
