#include "cluster/trust/secrets.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "cluster/trust/secret_spare.h"
#include "crypto/cluster_secret.h"
#include "crypto/seal.h"

namespace hamster::cluster {

using crypto::Key256;
using runtime::Task;

namespace {

constexpr std::string_view kPastContext = "past cluster secrets";
// The oldest go first. So many replacements are many years.
constexpr std::size_t kMostPast = 1000;
static_assert(kMostPast * Key256::kSize <= crypto::kMaxSecret);

Task<Result<void>> write_secret(runtime::Disk* disk, std::string_view file, Key256 secret) {
    co_return co_await runtime::write_file(disk, std::string(file),
                                           std::string(base::as_text(secret.bytes())));
}

std::vector<Key256> split(const std::string& bytes) {
    std::vector<Key256> out;
    for (std::size_t at = 0; at + Key256::kSize <= bytes.size(); at += Key256::kSize) {
        out.push_back(*Key256::from_bytes(base::as_bytes(bytes).subspan(at, Key256::kSize)));
    }
    return out;
}

bool has_mark(const std::optional<Key256>& secret, std::string_view mark) {
    return secret && crypto::mark_of(*secret) == mark;
}

}  // namespace

Task<Result<void>> Secrets::store(runtime::Disk* disk, Key256 present,
                                  std::optional<Key256> other) {
    auto stored = co_await write_secret(disk, kSecretFile, present);
    if (stored && other) stored = co_await write_secret(disk, kOtherSecretFile, *other);
    co_return stored;
}

Task<Result<std::unique_ptr<Secrets>>> Secrets::load(runtime::Disk* disk, crypto::KeySource* keys) {
    auto restored = co_await restore_secrets(disk);
    CO_TRY(restored);
    auto loaded = co_await crypto::load_cluster_secret(disk, std::string(kSecretFile));
    CO_TRY_ASSIGN(const Key256 first, loaded);
    std::unique_ptr<Secrets> secrets(new Secrets(disk, keys, first));
    co_await secrets->load_others();
    co_await spare_secrets(disk, keys, first, secrets->other_);
    co_return secrets;
}

// What is wrong with these keeps no node from starting: another member has what is needed.
Task<void> Secrets::load_others() {
    auto other = co_await crypto::load_cluster_secret(disk_, std::string(kOtherSecretFile));
    if (other) {
        other_ = *other;
        ring_.add(*other);
    } else if (other.error().code != Code::kNotFound) {
        LOG_WARN("cluster", "{}: {}", kOtherSecretFile, other.error().context);
    }
    co_await load_past();
}

Task<void> Secrets::load_past() {
    auto sealed = co_await runtime::read_file(disk_, std::string(kPastSecretsFile),
                                              crypto::kMaxSecret + crypto::kSealOverhead);
    if (!sealed && sealed.error().code == Code::kNotFound) {
        has_read_past_ = true;
        co_return;
    }
    auto past = sealed ? ring_.open(base::as_bytes(*sealed), base::as_bytes(kPastContext))
                       : std::move(sealed);
    if (!past) {
        LOG_WARN("cluster", "{}, which only older metadata needs: {}", kPastSecretsFile,
                 past.error().context);
        co_return;
    }
    has_read_past_ = true;
    past_ = split(*past);
    for (const Key256& secret : past_) ring_.add(secret);
}

bool Secrets::are_kept(std::string_view present, std::string_view other) const {
    if (other.empty()) return has_mark(first_, present) && !other_;
    return (has_mark(first_, present) && has_mark(other_, other)) ||
           (has_mark(first_, other) && has_mark(other_, present));
}

Task<Result<void>> Secrets::keep(std::string present, std::string other) {
    const auto wanted = ring_.find(present);
    const auto second = other.empty() ? std::nullopt : ring_.find(other);
    HAMSTER_ASSERT(wanted && second.has_value() == !other.empty());
    if (first_ != *wanted && other_ != *wanted) {
        auto set = co_await set_other(*wanted);
        CO_TRY(set);
    }
    if (first_ != *wanted && (!second || first_ != *second)) {
        auto promoted = co_await promote_other();
        CO_TRY(promoted);
    }
    if (second && first_ != *second && other_ != *second) {
        auto set = co_await set_other(*second);
        CO_TRY(set);
    }
    if (!second && other_) {
        auto dropped = co_await drop_other();
        CO_TRY(dropped);
    }
    HAMSTER_ASSERT(are_kept(present, other));
    co_await spare_secrets(disk_, keys_, first_, other_);
    co_return Result<void>{};
}

Task<Result<void>> Secrets::set_other(Key256 secret) {
    if (other_) {
        auto remembered = co_await remember(*other_, first_);
        CO_TRY(remembered);
    }
    auto written = co_await write_secret(disk_, kOtherSecretFile, secret);
    CO_TRY(written);
    other_ = secret;
    co_return Result<void>{};
}

Task<Result<void>> Secrets::drop_other() {
    auto remembered = co_await remember(*other_, first_);
    CO_TRY(remembered);
    auto old = co_await disk_->open(std::string(kOtherSecretFile), runtime::Disk::Mode::kReadWrite);
    auto removed = co_await disk_->remove(std::string(kOtherSecretFile));
    CO_TRY(removed);
    other_.reset();
    auto synced = co_await disk_->sync_dir("");
    if (synced && old) co_await wipe_secret(std::move(*old));
    co_return synced;
}

Task<Result<void>> Secrets::promote_other() {
    HAMSTER_ASSERT(other_.has_value());
    auto remembered = co_await remember(first_, *other_);
    CO_TRY(remembered);
    auto old = co_await disk_->open(std::string(kSecretFile), runtime::Disk::Mode::kReadWrite);
    auto renamed = co_await disk_->rename(std::string(kOtherSecretFile), std::string(kSecretFile));
    CO_TRY(renamed);
    first_ = *other_;
    other_.reset();
    auto synced = co_await disk_->sync_dir("");
    if (synced && old) co_await wipe_secret(std::move(*old));
    co_return synced;
}

// What could not be read at the start, or was put back from a backup, is kept for people.
Task<Result<void>> Secrets::save_unread_past() {
    if (!has_read_past_) co_await load_past();
    if (has_read_past_) co_return Result<void>{};
    const std::string aside = std::string(kPastSecretsFile) + ".unread";
    auto renamed = co_await disk_->rename(std::string(kPastSecretsFile), aside);
    CO_TRY(renamed);
    LOG_WARN("cluster", "{} cannot be read and is {} from now on", kPastSecretsFile, aside);
    has_read_past_ = true;
    auto synced = co_await disk_->sync_dir("");
    co_return synced;
}

Task<Result<void>> Secrets::remember(Key256 secret, Key256 under) {
    auto saved = co_await save_unread_past();
    CO_TRY(saved);
    std::vector<Key256> next = past_;
    std::erase(next, secret);
    std::erase(next, under);
    next.push_back(secret);
    if (next.size() > kMostPast) next.erase(next.begin());
    std::string bytes;
    for (const Key256& one : next) bytes += base::as_text(one.bytes());
    const std::string sealed =
        crypto::seal(keys_, under, base::as_bytes(bytes), base::as_bytes(kPastContext));
    auto written = co_await runtime::write_file(disk_, std::string(kPastSecretsFile), sealed);
    CO_TRY(written);
    past_ = std::move(next);
    co_return Result<void>{};
}

}  // namespace hamster::cluster
