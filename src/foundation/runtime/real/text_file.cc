#include "runtime/real/text_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <string.h>
#include <sys/stat.h>

#include <algorithm>

#include "base/text.h"
#include "runtime/real/os.h"

namespace hamster::runtime::real {

namespace {

std::unexpected<Error> unreadable_file(const std::string& path) {
    const int error = errno;
    return fail(Code::kNotFound, fmt::format("{} cannot be read: {}", path, ::strerror(error)));
}

std::unexpected<Error> oversized_file(const std::string& path, std::size_t max_bytes) {
    return fail(Code::kTooLarge, fmt::format("{} has more than {} KiB", path, max_bytes / 1024));
}

}  // namespace

Result<std::string> read_raw_file(const std::string& path, std::size_t max_bytes) {
    const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    struct stat status{};
    if (!file || ::fstat(file.get(), &status) != 0) return unreadable_file(path);
    // A pipe does not tell its size. One byte more shows that there is too much.
    const auto told = static_cast<std::size_t>(status.st_size);
    std::string saved((told > 0 ? std::min(told, max_bytes) : max_bytes) + 1, '\0');
    std::size_t size = 0;
    while (size < saved.size()) {
        const ssize_t got =
            retry([&] { return ::read(file.get(), saved.data() + size, saved.size() - size); });
        if (got < 0) return unreadable_file(path);
        if (got == 0) break;
        size += static_cast<std::size_t>(got);
    }
    if (size > max_bytes) return oversized_file(path, max_bytes);
    if (size == saved.size()) return fail(Code::kConflict, path + " changed while it was read");
    saved.resize(size);
    return saved;
}

Result<std::string> read_text_file(const std::string& path, std::size_t max_bytes) {
    constexpr std::size_t kMostPerByte = 4;  // CR LF in UTF-16
    auto saved = read_raw_file(path, (max_bytes + 1) * kMostPerByte);
    if (!saved && saved.error().code == Code::kTooLarge) return oversized_file(path, max_bytes);
    if (!saved) return saved;
    auto text = base::normalize_text(*saved);
    ::explicit_bzero(saved->data(), saved->size());
    if (!text) return fail(std::move(text).error(), path);
    if (text->size() > max_bytes) return oversized_file(path, max_bytes);
    return text;
}

}  // namespace hamster::runtime::real
