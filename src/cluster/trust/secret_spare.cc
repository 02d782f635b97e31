#include "cluster/trust/secret_spare.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/log.h"
#include "cluster/trust/secrets.h"
#include "crypto/cluster_secret.h"
#include "crypto/seal.h"

namespace hamster::cluster {

using crypto::Key256;
using runtime::Task;

namespace {

constexpr std::size_t kSpareEntryBytes = Key256::kSize + crypto::kSealOverhead;

std::string spare_context(const runtime::Inode& inode) {
    return fmt::format("spare cluster secret {}", inode.written_ns);
}

struct SpareEntry {
    std::string sealed;
    Key256 secret;
};

// Entries have no name, because the files are renamed.
std::optional<SpareEntry> spare_entry_of(const runtime::Inode& inode, std::string_view spare) {
    const auto key = Key256::from_bytes(base::as_bytes(inode.tag));
    if (!key) return std::nullopt;
    const std::string context = spare_context(inode);
    for (; spare.size() >= kSpareEntryBytes; spare.remove_prefix(kSpareEntryBytes)) {
        SpareEntry entry{std::string(spare.substr(0, kSpareEntryBytes)), {}};
        const base::Bytes sealed = base::as_bytes(entry.sealed);
        if (crypto::open_into(*key, sealed, base::as_bytes(context), entry.secret.raw))
            return entry;
    }
    return std::nullopt;
}

Task<std::string> read_spare_secrets(runtime::Disk* disk) {
    const std::string name(kSpareSecretFile);
    auto spare = co_await runtime::read_file(disk, name, base::kBlock);
    if (!spare) spare = co_await runtime::read_file(disk, name, base::kBlock);  // it may pass
    co_return spare.value_or("");
}

Task<Result<void>> replace_and_wipe(runtime::Disk* disk, std::string name, std::string content) {
    auto old = co_await disk->open(name, runtime::Disk::Mode::kReadWrite);
    auto written = co_await runtime::write_file(disk, name, std::move(content));
    if (written && old) co_await wipe_secret(std::move(*old));
    co_return written;
}

Task<Result<void>> restore_secret(runtime::Disk* disk, std::string name, std::string spare) {
    const auto inode = co_await disk->inode(name);
    const auto entry = inode ? spare_entry_of(*inode, spare) : std::nullopt;
    if (!entry) co_return Result<void>{};
    const Key256 secret = entry->secret;
    auto own = co_await crypto::load_cluster_secret(disk, name);
    if (!own) own = co_await crypto::load_cluster_secret(disk, name);  // it may pass
    if (own && *own == secret) co_return Result<void>{};
    auto written =
        co_await replace_and_wipe(disk, name, std::string(base::as_text(secret.bytes())));
    CO_TRY(written);
    LOG_ERROR("cluster", "{} was {}, and is restored from {}. Check the disk", name,
              own ? "damaged" : "unreadable", kSpareSecretFile);
    co_return Result<void>{};
}

Task<Result<std::string>> seal_spare(runtime::Disk* disk, crypto::KeySource* keys, std::string name,
                                     Key256 secret, std::string spare) {
    auto inode = co_await disk->inode(name);
    CO_TRY(inode);
    const auto entry = spare_entry_of(*inode, spare);
    if (entry && entry->secret == secret) co_return entry->sealed;
    // An operator may have written to it since the node read it.
    auto own = co_await crypto::load_cluster_secret(disk, name);
    CO_TRY(own);
    if (*own != secret) co_return fail(Code::kConflict, name + " has changed");
    const auto tag = Key256::from_bytes(base::as_bytes(inode->tag));
    const Key256 key = tag ? *tag : keys->key();
    auto tagged = co_await disk->set_tag(name, std::string(base::as_text(key.bytes())));
    CO_TRY(tagged);
    co_return crypto::seal(keys, key, secret.bytes(), base::as_bytes(spare_context(*inode)));
}

Task<Result<void>> write_spare_secrets(runtime::Disk* disk, crypto::KeySource* keys, Key256 first,
                                       std::optional<Key256> other) {
    const std::string spare = co_await read_spare_secrets(disk);
    auto next = co_await seal_spare(disk, keys, std::string(kSecretFile), first, spare);
    CO_TRY(next);
    if (other) {
        auto second = co_await seal_spare(disk, keys, std::string(kOtherSecretFile), *other, spare);
        CO_TRY(second);
        *next += *second;
    }
    if (*next == spare) co_return Result<void>{};
    co_return co_await replace_and_wipe(disk, std::string(kSpareSecretFile), std::move(*next));
}

}  // namespace

Task<Result<void>> restore_secrets(runtime::Disk* disk) {
    const std::string spare = co_await read_spare_secrets(disk);
    auto done = co_await restore_secret(disk, std::string(kSecretFile), spare);
    if (done) done = co_await restore_secret(disk, std::string(kOtherSecretFile), spare);
    co_return done;
}

Task<void> spare_secrets(runtime::Disk* disk, crypto::KeySource* keys, Key256 first,
                         std::optional<Key256> other) {
    const auto written = co_await write_spare_secrets(disk, keys, first, other);
    if (written) co_return;
    LOG_WARN("cluster", "{} has no spare, so keep a copy of it on another disk: {}", kSecretFile,
             written.error().context);
}

// A whole block, so that a bad sector need not be read first.
Task<void> wipe_secret(std::unique_ptr<runtime::File> file) {
    const std::string zeros(base::kBlock, '\0');
    std::vector<base::Bytes> pieces{base::as_bytes(zeros)};
    auto wiped = co_await file->write(0, std::move(pieces));
    if (wiped) wiped = co_await file->sync();
    if (!wiped) LOG_WARN("cluster", "an old cluster secret: {}", wiped.error().context);
}

}  // namespace hamster::cluster
