#include "node/spares.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/assert.h"
#include "base/file_checksum.h"
#include "base/log.h"
#include "cluster/trust/secret_spare.h"
#include "cluster/trust/trust.h"
#include "node/data_dir.h"
#include "node/saved_flags.h"

namespace hamster::node {

using runtime::Task;

namespace {

constexpr const char* kSpareDir = "spare";
constexpr std::size_t kMaxSpareBytes = 2U << 20U;

// What a file holds. kSummed is any content with a checksum. A key may be "sealed" (encrypted).
enum class Holds : std::uint8_t { kIdentity, kKey, kCertificate, kCa, kSummed };

Result<crypto::ClusterCa> parse_ca(std::string_view pem) {
    TRY_ASSIGN(auto certificate, crypto::Certificate::from_pem(pem));
    return crypto::ClusterCa::from(std::move(certificate));
}

struct SparedFile {
    std::string_view name;
    Holds holds;

    [[nodiscard]] bool is_credential() const {
        return holds == Holds::kKey || holds == Holds::kCertificate || holds == Holds::kCa;
    }
    [[nodiscard]] bool is_whole(const std::string& content) const {
        if (holds == Holds::kIdentity) return parse_identity(content).has_value();
        if (holds == Holds::kSummed) return base::verify_and_strip_checksum(content).has_value();
        if (holds == Holds::kKey && cluster::is_sealed_file(content))
            return cluster::decode_sealed_file(content).has_value();
        if (holds == Holds::kKey) return crypto::SigningKey::from_pem(content).has_value();
        if (holds == Holds::kCa) return parse_ca(content).has_value();
        return crypto::Certificate::from_pem(content).has_value();
    }
};

constexpr std::array<SparedFile, 7> kSpared{{{kFormatFile, Holds::kIdentity},
                                             {cluster::kNodeKeyFile, Holds::kKey},
                                             {cluster::kNodeCertificateFile, Holds::kCertificate},
                                             {cluster::kCaFile, Holds::kCa},
                                             {cluster::kOtherCaFile, Holds::kCa},
                                             {cluster::kKnownMembersFile, Holds::kSummed},
                                             {kSavedFlagsFile, Holds::kSummed}}};

struct Copies {
    SparedFile file;
    Result<std::string> own;
    Result<std::string> spare;

    [[nodiscard]] bool is_missing() const { return !own && own.error().code == Code::kNotFound; }
    [[nodiscard]] bool is_damaged() const {
        if (!own) return own.error().code == Code::kIo;
        // A copy that broke off may be filled with zeros.
        const std::string_view kept(own->data(), own->find_last_not_of('\0') + 1);
        return spare && own != spare && spare->starts_with(kept);
    }
    // Whether the file has changed since it was copied, if it has no fault.
    [[nodiscard]] bool is_spare_old() const {
        if (!spare) return own && spare.error().code == Code::kNotFound;
        return own != spare && file.is_whole(*spare);
    }
};

Task<Copies> read_copies(runtime::Disk* disk, SparedFile file) {
    auto own = co_await runtime::read_file(disk, std::string(file.name), kMaxSpareBytes);
    if (!own && own.error().code == Code::kIo) {  // The error may be transient.
        own = co_await runtime::read_file(disk, std::string(file.name), kMaxSpareBytes);
    }
    auto spare = co_await runtime::read_file(disk, spare_of(file.name), kMaxSpareBytes);
    co_return Copies{file, std::move(own), std::move(spare)};
}

// Whether the key does not match the certificate. A key has no checksum: with a wrong byte it is
// just another key.
Task<bool> is_key_of_another(runtime::Disk* disk) {
    const auto key_text =
        co_await runtime::read_file(disk, std::string(cluster::kNodeKeyFile), kMaxSpareBytes);
    const auto certificate_text = co_await runtime::read_file(
        disk, std::string(cluster::kNodeCertificateFile), kMaxSpareBytes);
    const auto key = crypto::SigningKey::from_pem(key_text.value_or(""));
    const auto certificate = crypto::Certificate::from_pem(certificate_text.value_or(""));
    if (!key || !certificate) co_return false;
    co_return !certificate->is_of(*key);
}

// A certificate with a wrong byte may still parse. Only its signature shows the damage.
Task<bool> is_issued_by_own_ca(runtime::Disk* disk, std::string pem) {
    const auto certificate = crypto::Certificate::from_pem(pem);
    for (const std::string_view name : {cluster::kCaFile, cluster::kOtherCaFile}) {
        const auto text = co_await runtime::read_file(disk, std::string(name), kMaxSpareBytes);
        const auto ca = parse_ca(text.value_or(""));
        if (certificate && ca && crypto::verify_issued_by(*ca, *certificate)) co_return true;
    }
    co_return false;
}

Task<Result<void>> write_spare(runtime::Disk* disk, std::string name, std::string content) {
    auto done = co_await runtime::write_file(disk, spare_of(name), content);
    if (done || done.error().code != Code::kNotFound) co_return done;
    done = co_await disk->make_dir(kSpareDir);
    if (done) done = co_await disk->sync_dir("");
    if (done) done = co_await runtime::write_file(disk, spare_of(name), std::move(content));
    co_return done;
}

Task<Result<void>> replace_spare(runtime::Disk* disk, Copies copies) {
    const std::string name(copies.file.name);
    if (copies.file.holds == Holds::kCertificate && copies.spare) {
        const bool is_issued = co_await is_issued_by_own_ca(disk, *copies.own);
        if (!is_issued) co_return fail(Code::kCorrupt, "the cluster's CA has not signed it");
    }
    if (copies.file.is_credential() && copies.spare) {
        const bool is_suspect = co_await is_key_of_another(disk);
        if (is_suspect) co_return fail(Code::kCorrupt, "key and certificate do not fit");
        // The spare of a replaced key is removed first, even if there is no space for the new one.
        Result<std::unique_ptr<runtime::File>> clear;
        if (cluster::is_sealed_file(*copies.own))
            clear = co_await disk->open(spare_of(name), runtime::Disk::Mode::kReadWrite);
        CO_TRY(co_await drop_spare(disk, name));
        if (clear && *clear) co_await cluster::wipe_secret(std::move(*clear));
    }
    co_return co_await write_spare(disk, name, *copies.own);
}

Task<Result<void>> rename_durably(runtime::Disk* disk, std::string from, std::string to) {
    auto done = co_await disk->rename(std::move(from), std::move(to));
    if (done) done = co_await disk->sync_dir("");
    co_return done;
}

Task<bool> is_invalid_content(runtime::Disk* disk, SparedFile file, std::string content) {
    if (!file.is_whole(content)) {
        // A later release may have written the format file.
        co_return file.holds != Holds::kIdentity ||
            parse_identity(content).error().code == Code::kCorrupt;
    }
    if (file.holds == Holds::kKey) co_return co_await is_key_of_another(disk);
    if (file.holds != Holds::kCertificate) co_return false;
    const bool is_issued = co_await is_issued_by_own_ca(disk, std::move(content));
    co_return !is_issued;
}

// Returns what is wrong with a file that differs from its copy, or an empty string if it may have
// been changed on purpose.
Task<std::string_view> fault_of(runtime::Disk* disk, const Copies* copies) {
    // The end of a CA rotation removes that file.
    if (copies->is_missing()) co_return copies->file.name == cluster::kOtherCaFile ? "" : "missing";
    if (copies->is_damaged()) co_return copies->own ? "cut short" : "unreadable";
    if (!copies->own || copies->own == copies->spare) co_return "";
    const bool is_wrong = co_await is_invalid_content(disk, copies->file, *copies->own);
    co_return is_wrong ? "damaged" : "";
}

// A crash may have come between the steps of replace_damaged_file().
Task<Result<void>> end_restoring(runtime::Disk* disk) {
    CO_TRY_ASSIGN(auto listed, co_await disk->list(""));
    for (const SparedFile& file : kSpared) {
        const std::string name(file.name);
        if (std::ranges::count(listed, temporary_name_for_restore(name)) == 0) continue;
        auto step = std::ranges::count(listed, name) > 0
                        ? disk->remove(temporary_name_for_restore(name))
                        : rename_durably(disk, temporary_name_for_restore(name), name);
        CO_TRY(co_await std::move(step));
    }
    co_return Result<void>{};
}

}  // namespace

std::string spare_of(std::string_view name) { return fmt::format("{}/{}", kSpareDir, name); }

std::string temporary_name_for_restore(std::string_view name) {
    return fmt::format("{}.restored", name);
}

Task<bool> is_faulty_identity_file(runtime::Disk* disk, std::string name) {
    const auto file = std::ranges::find(kSpared, std::string_view(name), &SparedFile::name);
    HAMSTER_ASSERT(file != kSpared.end(), name);
    const Copies copies = co_await read_copies(disk, *file);
    // The second CA exists only during a rotation.
    if (!copies.own) co_return !copies.is_missing() || name != cluster::kOtherCaFile;
    co_return co_await is_invalid_content(disk, *file, *copies.own);
}

// The good content is durable before the original is renamed, so end_restoring() can complete the
// work after a crash.
Task<Result<void>> replace_damaged_file(runtime::Disk* disk, std::string name,
                                        std::string content) {
    const std::string temporary = temporary_name_for_restore(name);
    CO_TRY_ASSIGN(const auto listed, co_await disk->list(""));
    auto done = co_await runtime::write_file(disk, temporary, std::move(content));
    if (done && std::ranges::contains(listed, name))
        done = co_await rename_durably(disk, name, name + ".damaged");
    if (done) done = co_await rename_durably(disk, temporary, name);
    co_return done;
}

Task<void> refresh_spares(runtime::Disk* disk) {
    for (const SparedFile& file : kSpared) {
        const Copies copies = co_await read_copies(disk, file);
        Result<void> done;
        if (copies.is_missing() && copies.spare && file.name == cluster::kOtherCaFile) {
            done = co_await drop_spare(disk, std::string(file.name));
        } else if (copies.own && copies.own != copies.spare && file.is_whole(*copies.own)) {
            done = co_await replace_spare(disk, copies);
        }
        if (!done) LOG_DEBUG("node", "no copy of {} yet: {}", file.name, done.error().context);
    }
}

Task<Result<void>> drop_spare(runtime::Disk* disk, std::string name) {
    auto done = co_await disk->remove(spare_of(name));
    if (!done && done.error().code == Code::kNotFound) co_return Result<void>{};
    if (done) done = co_await disk->sync_dir(kSpareDir);
    co_return done;
}

Task<Result<void>> restore_from_spares(runtime::Disk* disk) {
    CO_TRY(co_await end_restoring(disk));
    std::vector<std::pair<Copies, std::string_view>> faulty;
    // Key and certificates change together: an old one does not fit the others. A renewal that
    // was interrupted has replaced only some, and replaces them all when it goes on.
    const auto renewal = co_await disk->inode(std::string(cluster::kRenewalFile));
    bool was_renewed = false;
    for (const SparedFile& file : kSpared) {
        Copies copies = co_await read_copies(disk, file);
        std::string_view fault = co_await fault_of(disk, &copies);
        if (renewal && file.is_credential() && !copies.is_damaged()) fault = {};
        if (fault.empty()) {
            was_renewed = was_renewed || (file.is_credential() && copies.is_spare_old());
        } else if (copies.spare && file.is_whole(*copies.spare)) {
            faulty.emplace_back(std::move(copies), fault);
        }
    }
    for (const auto& [copies, fault] : faulty) {
        if (was_renewed && copies.file.is_credential()) continue;
        CO_TRY(co_await replace_damaged_file(disk, std::string(copies.file.name), *copies.spare));
        LOG_ERROR("node", "{} was {}, and is restored from {}. Check the disk", copies.file.name,
                  fault, spare_of(copies.file.name));
    }
    co_return Result<void>{};
}

}  // namespace hamster::node
