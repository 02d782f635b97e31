#include "meta/replica/log_anchor.h"

#include <array>
#include <utility>

#include "base/encoding.h"
#include "base/hash.h"
#include "base/log.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

using proto::Footing;
using runtime::Task;

namespace {

constexpr std::string_view kFootingFile = "/footing";
constexpr std::size_t kMaxFootingBytes = 1U << 20U;  // of a thousand members: 18 KB
constexpr std::size_t kFootingSumBytes = 8;

std::optional<Footing> parse_footing(const std::string& content) {
    const base::Bytes bytes = base::as_bytes(content);
    Footing footing;
    const bool is_whole =
        bytes.size() > kFootingSumBytes &&
        base::load_le64(bytes.data()) == base::xxh3_64(bytes.subspan(kFootingSumBytes)) &&
        footing.ParseFromString(content.substr(kFootingSumBytes)) && footing.index() > 0;
    return is_whole ? std::optional(std::move(footing)) : std::nullopt;
}

}  // namespace

Result<std::optional<Footing>> log_anchor_of(const kv::Snapshot& rows) {
    TRY_ASSIGN(const auto applied, rows.get(system_row("applied")));
    TRY_ASSIGN(const auto members, rows.get(system_row("membership")));
    if (!applied || !members) return std::nullopt;
    proto::Applied state;
    Footing footing;
    const bool is_read =
        state.ParseFromString(*applied) && footing.mutable_members()->ParseFromString(*members);
    if (!is_read || state.index() == 0 || state.term() == 0) return std::nullopt;
    footing.set_index(state.index());
    footing.set_term(state.term());
    footing.set_chain(state.chain());
    footing.set_stamp_ms(state.stamp_ms());
    return footing;
}

Task<std::optional<Footing>> read_log_anchor(runtime::Disk* disk, std::string dir) {
    const std::string path = dir + std::string(kFootingFile);
    auto content = co_await runtime::read_file(disk, path, kMaxFootingBytes);
    if (!content && content.error().code == Code::kNotFound) co_return std::nullopt;
    std::optional<Footing> footing;
    if (content) footing = parse_footing(*content);
    if (!footing) LOG_WARN("meta", "{} cannot be read", path);
    co_return footing;
}

Task<Result<void>> write_log_anchor(runtime::Disk* disk, std::string dir, Footing footing) {
    const std::string message = footing.SerializeAsString();
    std::array<std::byte, kFootingSumBytes> sum{};
    base::store_le64(sum.data(), base::xxh3_64(base::as_bytes(message)));
    std::string content(base::as_text(sum));
    content += message;
    auto written =
        co_await runtime::write_file(disk, dir + std::string(kFootingFile), std::move(content));
    co_return written;
}

Task<Result<void>> forget_log_anchor(runtime::Disk* disk, std::string dir) {
    auto removed = co_await disk->remove(dir + std::string(kFootingFile));
    if (!removed && removed.error().code != Code::kNotFound) co_return removed;
    auto synced = co_await disk->sync_dir(dir);
    co_return synced;
}

}  // namespace hamster::meta
