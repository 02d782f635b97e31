#include "runtime/world.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/assert.h"

namespace hamster::runtime {

std::uint64_t Random::below(std::uint64_t bound) {
    HAMSTER_ASSERT(bound > 0);
    // Values under 2^64 mod `bound` would make the low remainders likelier than the others.
    std::uint64_t value = next();
    while (value < bound && value < (0 - bound) % bound) {
        value = next();
    }
    return value % bound;
}

void Random::fill(MutableBytes out) {
    while (!out.empty()) {
        const std::uint64_t word = next();
        const std::size_t n = std::min(out.size(), sizeof(word));
        std::memcpy(out.data(), &word, n);
        out = out.subspan(n);
    }
}

Task<Result<FileSystemTrial>> Disk::try_file_system() { co_return FileSystemTrial{}; }

Task<Result<bool>> Disk::make_private(std::vector<std::string> patterns) {
    (void)patterns;
    co_return false;
}

Task<void> Disk::find_deleted_files(std::vector<std::string> folders) {
    (void)folders;
    co_return;
}

Task<Result<std::vector<std::string>>> Network::resolve(std::string host, std::uint16_t port,
                                                        Time deadline) {
    (void)deadline;
    co_return std::vector<std::string>{host + ":" + std::to_string(port)};
}

Task<Result<std::unique_ptr<Stream>>> Network::start_tls(std::unique_ptr<Stream> plain,
                                                         TlsTarget target, Time deadline) {
    (void)plain;
    (void)target;
    (void)deadline;
    co_return fail(Code::kUnsupported, "this network has no TLS");
}

Result<void> Listener::show(std::shared_ptr<const NodeTls> tls) {
    (void)tls;
    return fail(Code::kUnsupported, "this listener is not for nodes");
}

Result<std::unique_ptr<Listener>> Network::listen_nodes(std::string address,
                                                        std::shared_ptr<const NodeTls> tls) {
    (void)address;
    (void)tls;
    return fail(Code::kUnsupported, "this network knows no nodes");
}

Task<Result<std::unique_ptr<Stream>>> Network::connect_node(std::string address,
                                                            std::shared_ptr<const NodeTls> tls,
                                                            Time deadline) {
    (void)address;
    (void)tls;
    (void)deadline;
    co_return fail(Code::kUnsupported, "this network knows no nodes");
}

Task<void> detail::call_on_pool(BlockingPool* pool, void (*call)(void*), void* state,
                                WorkKind kind) {
    return asio::async_initiate<const asio::use_awaitable_t<>, void()>(
        [pool, call, state, kind](auto handler) {
            auto job = [handler = std::move(handler), call, state]() mutable {
                call(state);
                auto executor = asio::get_associated_executor(handler);
                asio::post(executor,
                           [handler = std::move(handler)]() mutable { std::move(handler)(); });
            };
            pool->post(std::move(job), kind);
        },
        asio::use_awaitable);
}

Task<Result<std::string>> read_file(Disk* disk, std::string path, std::size_t limit) {
    CO_TRY_ASSIGN(auto file, co_await disk->open(path, Disk::Mode::kRead));
    CO_TRY_ASSIGN(const std::uint64_t size, file->size());
    if (size > limit) co_return fail(Code::kTooLarge, path + " is larger than expected");
    std::string content(size, '\0');
    CO_TRY_ASSIGN(const std::size_t n,
                  co_await file->read(0, MutableBytes(reinterpret_cast<std::byte*>(content.data()),
                                                      content.size())));
    content.resize(n);
    co_return content;
}

namespace {

// "" for a name in the data directory itself.
std::string parent_of(const std::string& path) {
    const auto slash = path.rfind('/');
    return slash == std::string::npos ? std::string() : path.substr(0, slash);
}

Task<Result<void>> write_temporary(Disk* disk, std::string path, std::string content) {
    CO_TRY_ASSIGN(auto file, co_await disk->open(path, Disk::Mode::kCreate));
    auto cleared = co_await file->truncate(0);  // a leftover of a crash
    CO_TRY(std::move(cleared));
    std::vector<Bytes> pieces{base::as_bytes(content)};
    CO_TRY(co_await file->write(0, std::move(pieces)));
    auto synced = co_await file->sync();
    co_return synced;
}

}  // namespace

Task<Result<void>> File::drop_cache() { co_return Result<void>{}; }

Task<Result<void>> write_file(Disk* disk, std::string path, std::string content) {
    const std::string temporary = path + ".tmp";
    auto written = co_await write_temporary(disk, temporary, std::move(content));
    if (!written) {
        auto removed = co_await disk->remove(temporary);
        (void)removed;  // the next attempt overwrites it
        co_return written;
    }
    CO_TRY(co_await disk->rename(temporary, path));
    auto synced = co_await disk->sync_dir(parent_of(path));
    co_return synced;
}

}  // namespace hamster::runtime
