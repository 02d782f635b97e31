// The types for alarms: conditions that are wrong now, as `hamster status`, the console, the
// metrics and the log show them. Each alarm is of one kind. The table of kinds in alarm.cc gives
// its name, its severity, what it means for the data, what to do, and the page of the manual.
// Monitoring systems depend on the names, so a released name never changes. No I/O.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "admin/fields.h"
#include "base/advice.h"

namespace hamster::admin {

// Clients fail now, or data is lost or in danger of it.
inline constexpr std::string_view kCritical = "critical";
// Somebody has to act soon.
inline constexpr std::string_view kWarning = "warning";
// It ends by itself.
inline constexpr std::string_view kInfo = "info";

// Ordered by severity, the worst first. A cause comes before its consequences.
enum class AlarmId : std::uint8_t {
    kTwoClusters,
    kOtherCluster,
    kHistoriesDiffer,
    kNodeRunsTwice,
    kStoreIsCopy,
    kSecondSender,
    kNoLeader,
    kShardsBeyondRepair,
    kObjectsUnreadable,
    kMetadataDamaged,
    kMetadataFailed,
    kMetadataDiffers,
    kMasterKeyLocked,
    kDiskFull,
    kDiskFailed,
    kUploadsFail,
    kNotReady,
    kSiteReplaced,
    kTargetHasLost,
    kSecondHistory,
    kLinkMissing,
    kNodeDown,
    kDiskDown,
    kDiskReadOnly,
    kNodeRolledBack,
    kObjectsAtRisk,
    kMirrorsLacking,
    kDiskDying,
    kWriteFailed,
    kDataDamaged,
    kWrongParity,
    kRedundancyLowered,
    kRepairStuck,
    kLayoutStuck,
    kMetadataContradiction,
    kMasterKeysDiffer,
    kMasterKeyUnused,
    kMasterKeyMissing,
    kKeyService,
    kAuditStreamFailing,
    kProtectionShrinks,
    kPruningRefused,
    kRootKeyDiffers,
    kCertificateEnds,
    kDiskNearlyFull,
    kDiskFullSoon,
    kDisksShareDevice,
    kDiskUnfit,
    kFastDirFailed,
    kPathUnused,
    kClockDiffers,
    kDatesAhead,
    kClockLeapt,
    kDescriptorsLow,
    kMetadataStalls,
    kNodeBehind,
    kOverloaded,
    kAuditLogFlooded,
    kTargetNearlyLoses,
    kTargetFailing,
    kAlertFailing,
    kSiteHandsOver,
    kSitePairingEnded,
    kSiteUnreachable,
    kSiteSilent,
    kSiteUnversioned,
    kSiteConflict,
    kSiteConsentWaits,
    kReplicationFailing,
    kReplicationRefused,
    kReplicationDiffers,
    kReplicationLags,
    kSiteNotReady,
    kBackupDamaged,
    kBackupIncomplete,
    kBackupOverdue,
    kWriteOverdue,
    kBackupNearlyFull,
    kBackupOldPassword,
    kImportFailed,
    kRestoreUnfinished,
    kJobStalled,
    kQuotaNearlyFull,
    kBucketsHeld,
    kRecoveryUnfinished,
    kBackupOutdated,
    kDevelopment,
    kNodeWasRolledBack,
    kObjectsWithoutRedundancy,
};

struct AlarmKind {
    AlarmId id;
    std::string_view name;
    std::string_view severity;  // the usual one; see Alarms::raise()
    std::string_view meaning;   // what the alarm means for the data and for clients
    base::Advice advice;
    std::string_view manual;  // the path and anchor of its section in the manual
    // The form of its subjects, in the placeholders of the advice, such as "BUCKET to NAME/". The
    // advice of an alarm has the real names in their place.
    std::string_view subject = {};
};
// Returns all kinds, in the order of AlarmId.
std::span<const AlarmKind> alarm_kinds();
std::string_view name_of_alarm(AlarmId id);
// Returns null for an alarm of a later release.
const AlarmKind* alarm_kind_named(std::string_view name);
// Fills the placeholders in `text`, which is advice of `kind`, with the names in `subject`.
std::string with_subject(std::string text, const AlarmKind& kind, std::string_view subject);

// One active alarm. It carries the texts of its kind, so that a client of another release needs no
// table.
struct Alarm {
    std::string name{};
    std::string severity{};
    std::string subject{};
    std::string text{};  // a sentence without its full stop
    std::string meaning{};
    std::string action{};
    std::string manual{};
    Fields fields() {
        return {{"name", &name, "The kind of alarm, as the manual lists it."},
                Field("severity", &severity, "Whether to act now, soon, or not at all.")
                    .values("critical|warning|info"),
                {"subject", &subject,
                 "The node, bucket, user or target that it is about. Empty: the cluster."},
                {"text", &text, "What is wrong."},
                {"meaning", &meaning, "What it means for the data and for clients."},
                {"action", &action, "What to do."},
                {"manual", &manual, "The path and anchor of its place in the manual."}};
    }
};

// Alarms in the order of their severity, then of AlarmId, then of their subjects. No two have the
// same kind and subject.
class Alarms {
  public:
    // If there is one of this kind and subject, the text is added to its text. With `is_critical`
    // it is critical whatever its kind says: what the kind warns of has happened.
    void raise(AlarmId id, std::string subject, std::string text, bool is_critical = false);
    [[nodiscard]] const std::vector<Alarm>& all() const { return alarms_; }

  private:
    std::vector<Alarm> alarms_;
    std::vector<AlarmId> ids_;  // of each of `alarms_`
};

// The values of Assessment::verdict, besides `kCritical` and `kWarning`.
inline constexpr std::string_view kVerdictOk = "ok";
inline constexpr std::string_view kVerdictUnknown = "unknown";

// The overall health of the cluster, derived from all alarms.
struct Assessment {
    std::string verdict{};
    std::string summary{};
    std::string not_known{};
    std::vector<Alarm> alarms{};
    Fields fields() {
        return {Field("verdict", &verdict, "What all alarms together say.")
                    .values("ok|warning|critical|unknown"),
                {"summary", &summary, "The verdict as one sentence."},
                {"not_known", &not_known,
                 "Why there may be more alarms than these. Empty: there are no more."},
                {"alarms", &alarms, "The alarms, the worst first."}};
    }
};

}  // namespace hamster::admin
