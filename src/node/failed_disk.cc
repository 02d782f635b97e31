#include "node/failed_disk.h"

#include <fmt/format.h>

#include <cerrno>
#include <string>
#include <system_error>
#include <utility>

namespace hamster::node {

namespace {

// kIo also stands for errors of the system that have no code of their own.
bool tells_of_device(const Error& error) {
    return error.context.contains(std::generic_category().message(EIO));
}

Error as_failed_disk(const Error& error) {
    return {
        Code::kIo,
        fmt::format("the disk of the data directory fails. Check it, its cable and the kernel's "
                    "log (dmesg), and start again. Delete nothing: what cannot be read now may "
                    "be readable later. The error: {}",
                    error.context)};
}

}  // namespace

Error name_failed_disk(Error error) {
    if (error.context.ends_with(std::generic_category().message(EROFS))) {
        error.context =
            "the disk of the data directory fails, or is mounted read-only. Look at the kernel's "
            "log (dmesg): a file system turns read-only after errors. Delete nothing. The error: " +
            error.context;
        return error;
    }
    return tells_of_device(error) ? as_failed_disk(error) : std::move(error);
}

runtime::Task<Error> examine_failed_start(runtime::Disk* disk, Error error) {
    if (disk->errors() == 0 && !tells_of_device(error))
        co_return name_failed_disk(std::move(error));
    if (error.code == Code::kIo) co_return as_failed_disk(error);
    // A file system that has met errors may have turned read-only.
    if (error.code != Code::kCorrupt && error.code != Code::kDenied) co_return error;
    const std::string trial = "trial.tmp";
    auto done = co_await runtime::write_file(disk, trial, "Does this disk take a write?\n");
    if (done) done = co_await disk->remove(trial);
    if (done || done.error().code == Code::kNoSpace) co_return error;
    co_return as_failed_disk(done.error());
}

}  // namespace hamster::node
