#include "wal/retrying_read.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

namespace hamster::wal {
namespace {

constexpr int kReadTries = 3;  // each may take a hard disk some seconds

}  // namespace

runtime::Task<Result<std::size_t>> read_with_retries(runtime::File* file, std::uint64_t offset,
                                                     base::MutableBytes out) {
    for (int tries = 1;; ++tries) {
        auto read = co_await file->read(offset, out);
        if (read || read.error().code != Code::kIo) co_return read;
        if (tries < kReadTries) continue;
        co_return fail(Code::kCorrupt, fmt::format("cannot be read at offset {} ({})", offset,
                                                   read.error().context));
    }
}

runtime::Task<Result<std::string>> read_file_with_retries(runtime::Disk* disk, std::string path,
                                                          std::size_t limit) {
    CO_TRY_ASSIGN(const std::unique_ptr<runtime::File> file,
                  co_await disk->open(std::move(path), runtime::Disk::Mode::kRead));
    CO_TRY_ASSIGN(const std::uint64_t size, file->size());
    if (size > limit) co_return fail(Code::kCorrupt, "larger than expected");
    std::string content(size, '\0');
    const base::MutableBytes space(reinterpret_cast<std::byte*>(content.data()), content.size());
    CO_TRY_ASSIGN(auto read, co_await read_with_retries(file.get(), 0, space));
    content.resize(read);
    co_return content;
}

}  // namespace hamster::wal
