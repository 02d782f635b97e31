#include "node/failed_disk.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "base/advice.h"

namespace hamster::node {

namespace {

bool has_advice(const Error& error) { return !base::advice_for(error.reason).steps().empty(); }

// kIo alone does not prove a device error, because it also stands for system errors without a code
// of their own.
bool tells_of_device(const Error& error) {
    return error.reason == Reason::kDeviceError || error.reason == Reason::kStoreDeviceError;
}

Error as_failed_disk(const Error& error) {
    const std::string text = "the disk of the data directory fails: " + error.context;
    // An error that has advice keeps it, but the message names the failing disk first.
    if (has_advice(error)) return {error.code, text, error.reason};
    return base::fail_with_advice(Code::kIo, Reason::kDataDiskFails, text).error();
}

}  // namespace

bool is_store_error(const Error& error) {
    return error.reason == Reason::kStoreError || error.reason == Reason::kStoreDeviceError;
}

Error explain_damaged_metadata(Error error) {
    if (error.code != Code::kCorrupt || has_advice(error)) return error;
    return base::fail_with_advice(error.code, Reason::kMetadataDamaged,
                                  error.context + ". Nothing has been changed")
        .error();
}

Error explain_disk_failure(Error error) {
    if (has_advice(error)) return error;
    if (error.code == Code::kNoSpace) {
        return base::fail_with_advice(
                   error.code, Reason::kDataDiskFull,
                   fmt::format(
                       "the disk is full, and the node cannot start ({}). Free 1 MiB or more",
                       error.context))
            .error();
    }
    if (error.reason == Reason::kReadOnlyFileSystem) {
        return base::fail_with_advice(error.code, Reason::kDataDiskFails,
                                      "the disk of the data directory fails, or is mounted "
                                      "read-only, as a file system is after errors: " +
                                          error.context)
            .error();
    }
    return tells_of_device(error) ? as_failed_disk(error) : std::move(error);
}

runtime::Task<Result<void>> make_trial_write(runtime::Disk* disk) {
    const std::string trial = "trial.tmp";
    auto done = co_await runtime::write_file(disk, trial, "Does this disk take a write?\n");
    if (done) done = co_await disk->remove(trial);
    if (!done && done.error().code == Code::kNoSpace) co_return Result<void>{};
    co_return done;
}

runtime::Task<Error> examine_failed_start(runtime::Disk* disk, Error error) {
    // The service moves the store of a node with several disks, and must know that it has failed.
    if (error.code == Code::kIo && is_store_error(error)) co_return error;
    if (error.code == Code::kNoSpace || (disk->errors() == 0 && !tells_of_device(error)))
        co_return explain_disk_failure(std::move(error));
    if (error.code == Code::kIo) co_return as_failed_disk(error);
    // A file system that has met errors may have turned read-only.
    if (error.code != Code::kCorrupt && error.code != Code::kDenied) co_return error;
    // A trial write shows whether the disk itself is at fault.
    const auto done = co_await make_trial_write(disk);
    if (done) co_return error;
    co_return as_failed_disk(done.error());
}

}  // namespace hamster::node
