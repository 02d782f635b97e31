#include "cluster/trust/sealed_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/file_checksum.h"
#include "crypto/certificate_pem.h"
#include "crypto/digest.h"
#include "crypto/pbkdf2.h"
#include "crypto/seal.h"

namespace hamster::cluster {

using crypto::Key256;
using runtime::Task;

namespace {

constexpr std::string_view kSealedLabel = "HAMSTER SEALED FILE";
constexpr std::string_view kForRootContext = "sealed for root";
// A file must not be able to keep a start busy for hours.
constexpr std::uint32_t kMostRootRounds = 100'000'000;

// The wrapped key also seals the keys of objects, so the files get a key of their own.
Key256 key_for_files(const Key256& unwrapped) {
    constexpr std::string_view kPurpose = "key of sealed files";
    const std::string derived = crypto::hmac_sha256(unwrapped.bytes(), base::as_bytes(kPurpose));
    return *Key256::from_bytes(base::as_bytes(derived));
}

Task<Key256> key_of_root(runtime::World* control, RootPair root, std::string salt,
                         std::uint32_t rounds) {
    auto work = [secret = std::move(root.secret_access_key), salt = salt + root.access_key_id,
                 rounds] {
        return crypto::pbkdf2_sha256(base::as_bytes(secret), base::as_bytes(salt), rounds);
    };
    return runtime::run_blocking(&control->pool, std::move(work), runtime::WorkKind::kComputes);
}

}  // namespace

Task<Result<FileKey>> Unsealer::unwrap(std::string outside, std::string wrapped) const {
    std::string reasons;
    for (crypto::KeyWrapper* const wrapper : wrappers.named(outside)) {
        const auto opened = co_await wrapper->unwrap(control, wrapped);
        if (opened) co_return FileKey{outside, wrapped, key_for_files(*opened)};
        reasons += (reasons.empty() ? "" : "; ") + opened.error().context;
    }
    if (!reasons.empty()) {
        co_return fail(Code::kUnavailable,
                       fmt::format("the {} does not open it: {}", outside, reasons));
    }
    co_return fail(Code::kUnavailable,
                   fmt::format("it needs the {}: give the -master-key-... option for it, or "
                               "-old-master-key if it is being replaced",
                               outside));
}

Task<Result<FileKey>> Unsealer::make_key(crypto::KeySource* keys) const {
    HAMSTER_ASSERT(wrappers.present != nullptr);
    const Key256 key = keys->key();
    CO_TRY_ASSIGN(auto wrapped,
                  co_await crypto::wrap_and_verify(wrappers.present.get(), control, key));
    co_return FileKey{wrappers.present->name(), std::move(wrapped), key_for_files(key)};
}

proto::SealedFile seal_file(crypto::KeySource* keys, const FileKey& key, std::string_view plaintext,
                            std::string_view context) {
    proto::SealedFile file;
    file.set_outside(key.outside);
    file.set_wrapped(key.wrapped);
    file.set_sealed(
        crypto::seal(keys, key.key, base::as_bytes(plaintext), base::as_bytes(context)));
    return file;
}

Result<std::string> open_file(const FileKey& key, const proto::SealedFile& file,
                              std::string_view context) {
    auto opened = crypto::open(key.key, base::as_bytes(file.sealed()), base::as_bytes(context));
    if (opened) return opened;
    // The checksum was right, so a program has unwrapped another key than it has wrapped.
    return fail(Code::kUnavailable, fmt::format("the {} gives a wrong key for it", file.outside()));
}

Task<proto::SealedFile::ForRoot> seal_for_root(runtime::World* control, crypto::KeySource* keys,
                                               RootPair root, std::uint32_t rounds,
                                               std::string plaintext) {
    proto::SealedFile::ForRoot out;
    out.set_salt(std::string(base::as_text(keys->key().bytes())));
    out.set_rounds(rounds);
    const Key256 key = co_await key_of_root(control, std::move(root), out.salt(), rounds);
    out.set_sealed(
        crypto::seal(keys, key, base::as_bytes(plaintext), base::as_bytes(kForRootContext)));
    co_return out;
}

Task<Result<std::string>> open_for_root(runtime::World* control, RootPair root,
                                        proto::SealedFile::ForRoot sealed) {
    const std::uint32_t rounds = std::clamp(sealed.rounds(), 1U, kMostRootRounds);
    const Key256 key = co_await key_of_root(control, std::move(root), sealed.salt(), rounds);
    co_return crypto::open(key, base::as_bytes(sealed.sealed()), base::as_bytes(kForRootContext));
}

std::string encode_sealed_file(const proto::SealedFile& file) {
    const std::string summed = base::with_checksum(file.SerializeAsString());
    return crypto::pem_encode(kSealedLabel, base::as_bytes(summed));
}

bool is_sealed_file(std::string_view text) { return text.contains(kSealedLabel); }

Result<proto::SealedFile> decode_sealed_file(std::string_view text) {
    const auto summed = crypto::pem_decode(kSealedLabel, text);
    if (!summed) return fail(Code::kCorrupt, summed.error().context);
    const auto content = base::verify_and_strip_checksum(*summed);
    proto::SealedFile file;
    if (!content || !file.ParseFromString(*content)) return fail(Code::kCorrupt, "it is damaged");
    return file;
}

std::vector<std::string> split_pem(std::string_view text) {
    constexpr std::string_view kEndOfPem = "-----END ";
    std::vector<std::string> blocks;
    for (std::size_t end = text.find(kEndOfPem); end != std::string_view::npos;
         end = text.find(kEndOfPem)) {
        end = std::min(text.find('\n', end), text.size() - 1) + 1;
        blocks.emplace_back(text.substr(0, end));
        text.remove_prefix(end);
    }
    return blocks;
}

}  // namespace hamster::cluster
