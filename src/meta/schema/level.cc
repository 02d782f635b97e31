#include "meta/schema/level.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <compare>

#include "base/assert.h"
#include "base/encoding.h"

namespace hamster::meta {

namespace {

// By level.
constexpr std::array<std::string_view, kLevel> kReleases{"0.1.0", "0.2.0", "0.3.0", "0.4.0",
                                                         "0.5.0", "0.6.0", "0.7.0"};

// Major, minor, patch; what is missing is 0. What cannot be read counts as the oldest.
using Numbers = std::array<std::uint32_t, 3>;

Numbers numbers_of(std::string_view release) {
    Numbers out{};
    const char* at = release.data();
    const char* const end = at + release.size();
    for (std::uint32_t& number : out) {
        if (at == end) break;
        const auto read = std::from_chars(at, end, number);
        if (read.ec != std::errc{}) return {};
        at = read.ptr == end ? end : read.ptr + 1;
    }
    return out;
}

// Release 0.1.0 takes the text of a command for UTF-8, and a replica of it stops for good at an
// entry where it is not. The rest of a command is UTF-8 in any case: it was checked where it came
// in.
bool is_utf8(const proto::ObjectHeaders& headers) {
    const std::array<std::string_view, 7> texts{
        headers.content_type(),     headers.cache_control(),    headers.content_disposition(),
        headers.content_encoding(), headers.content_language(), headers.expires(),
        headers.website_redirect()};
    return std::ranges::all_of(texts, base::is_valid_utf8);
}

const proto::Precondition& precondition_of(const proto::Command& command) {
    if (command.has_put_object()) return command.put_object().precondition();
    if (command.has_delete_object()) return command.delete_object().precondition();
    return command.complete_upload().precondition();
}

// Older releases do not know how to put the parts of an upload together.
bool has_later_checksum(const proto::Command& command) {
    const auto is_later = [](proto::ChecksumAlgorithm algorithm) {
        return algorithm > proto::CHECKSUM_SHA256;
    };
    return is_later(command.put_object().version().checksum().algorithm()) ||
           is_later(command.create_upload().upload().checksum_algorithm()) ||
           is_later(command.put_part().part().checksum().algorithm()) ||
           is_later(command.complete_upload().checksum().algorithm());
}

bool has_hash(const proto::Command& command) {
    const auto is_hashed = [](const proto::NewBlob& blob) { return blob.geometry().hash() != 0; };
    return std::ranges::any_of(command.put_object().new_blobs(), is_hashed) ||
           std::ranges::any_of(command.put_part().new_blobs(), is_hashed) ||
           is_hashed(command.replace_blob().by());
}

// Or about their locks.
bool is_about_versions(const proto::Command& command) {
    const auto has_lock = [](const auto& made) {
        return made.has_retention() || made.legal_hold() != proto::LEGAL_HOLD_NEVER;
    };
    return command.has_set_versioning() || command.has_set_object_lock() ||
           command.has_put_retention() || command.has_put_legal_hold() ||
           command.create_bucket().object_lock() || !command.delete_object().owner().empty() ||
           command.delete_object().bypass_governance() ||
           has_lock(command.put_object().version()) || has_lock(command.create_upload().upload());
}

bool is_about_lifecycle(const proto::Command& command) {
    return command.has_expire() ||
           command.put_bucket_setting().kind() == proto::BucketSetting::kLifecycle;
}

bool is_about_encryption(const proto::Command& command) {
    const auto is_sealed = [](const proto::NewBlob& blob) { return blob.geometry().has_seal(); };
    return command.has_put_master_key() || command.has_disable_master_key() ||
           command.has_reseal() || command.has_drop_master_versions() ||
           command.put_object().version().has_encryption() ||
           command.create_upload().upload().has_encryption() ||
           command.put_bucket_setting().kind() == proto::BucketSetting::kEncryption ||
           std::ranges::any_of(command.put_object().new_blobs(), is_sealed) ||
           std::ranges::any_of(command.put_part().new_blobs(), is_sealed);
}

bool is_about_all_encryption(const proto::Command& command) {
    return command.has_set_encryption() || command.set_reencode().reencode().encrypts() ||
           command.set_reencode().stops_encrypting() ||
           command.replace_blob().by().geometry().has_seal() ||
           !command.put_master_key().outside().empty();
}

// Or about something that is sealed under another cluster secret than the first one.
bool is_about_rotations(const proto::Command& command) {
    return command.has_begin_rotation() || command.has_advance_rotation() ||
           command.has_reseal_secrets() || command.put_master_key().secret() != 0 ||
           command.put_credential().credential().secret() != 0 ||
           command.found_trust().trust().secret() != 0;
}

bool is_about_access(const proto::Command& command) {
    const auto is_one = [](std::uint32_t kind) {
        return kind >= proto::BucketSetting::kPolicy && kind <= proto::BucketSetting::kAcl;
    };
    const auto sets = [&](const auto& setting) { return is_one(setting.setting_case()); };
    const proto::Credential& key = command.put_credential().credential();
    return is_one(command.put_bucket_setting().kind()) ||
           std::ranges::any_of(command.create_bucket().settings(), sets) ||
           command.has_change_access() || command.has_put_session() || key.expires_ms() != 0 ||
           !key.policy().empty() || command.has_put_object_acl() ||
           command.has_set_cluster_settings() || command.put_object().version().has_acl() ||
           command.create_upload().upload().has_acl();
}

bool is_about_losses(const proto::Command& command) {
    return command.has_accept_loss() || command.has_put_back() || command.has_found_blob();
}

bool traces_session(const proto::Command& command) {
    const proto::KeySession& session = command.put_session().credential().session();
    return !session.asked_by().empty() || !session.provider_id().empty() ||
           !session.root_mark().empty() || !session.caller().empty();
}

bool is_guarded_change(const proto::Command& command) {
    return command.set_cluster_settings().has_instead_of() ||
           command.set_reencode().has_instead_of() || command.change_access().has_put_user() ||
           command.change_access().has_erase_user() || command.set_leaving().is_for_removal();
}

bool is_utf8(const proto::Command& command) {
    return is_utf8(command.put_object().version().headers()) &&
           is_utf8(command.create_upload().upload().headers()) &&
           base::is_valid_utf8(precondition_of(command).if_match_etag());
}

}  // namespace

std::string_view release_of(std::uint32_t level) {
    HAMSTER_ASSERT(level >= kFirstLevel && level <= kLevel, level);
    return kReleases[level - 1];
}

std::uint32_t level_of(std::string_view release) {
    const Numbers numbers = numbers_of(release);
    std::uint32_t level = kFirstLevel;
    while (level < kLevel && numbers >= numbers_of(kReleases[level])) ++level;
    return level;
}

std::uint32_t level_needed_by(const proto::Command& command) {
    if (command.has_raise_level()) return kFirstLevel;  // it ends the level that it is made in
    if (command.create_upload().upload().has_start()) return kRemembersUploadStartFrom;
    if (command.has_readmit_node()) return kRecordsRecoveriesFrom;
    if (traces_session(command)) return kTracesSessionsFrom;
    if (is_guarded_change(command)) return kGuardsChangesFrom;
    if (command.create_upload().upload().is_checksum_unasked()) return kWatchesKeysFrom;
    if (is_about_losses(command)) return kRecordsLossesFrom;
    if (command.has_release_bucket()) return kRecordsRecoveriesFrom;
    if (command.has_note_backup()) return kKnowsBackupsFrom;
    if (is_about_all_encryption(command)) return kEncryptsAllFrom;
    if (is_about_rotations(command)) return kRotatesFrom;
    if (is_about_access(command)) return kHasPoliciesFrom;
    if (command.has_accept_time() || command.steady_ms() != 0) return kCountsLockTimeFrom;
    if (is_about_lifecycle(command)) return kExpiresFrom;
    if (is_about_encryption(command)) return kEncryptsFrom;
    if (has_hash(command)) return kHashesBodiesFrom;
    if (is_about_versions(command)) return kVersionsFrom;
    const bool sets =
        command.has_put_bucket_setting() || !command.create_bucket().settings().empty();
    if (sets || has_later_checksum(command)) return 3;
    if (command.has_count_blobs()) return kCountsBlobsFrom;
    if (command.set_reencode().reencode().only_without_parity()) return kAddsParityFrom;
    return is_utf8(command) ? kFirstLevel : 2;
}

}  // namespace hamster::meta
