// The admin operation that lists, restores and discards "second histories". A second history is a
// diverged copy of the metadata that a node has found beside the one in use, for example on a disk
// that returns after a recovery. It can hold acknowledged objects that the store lacks
// (docs/adr/0117). The work can take long, so it runs as a background job and the client polls with
// the action "look".
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/ops/feed/events.h"
#include "admin/ops/status.h"

namespace hamster::admin {

struct ResolveRequest {
    static constexpr std::string_view kActions[] = {"look", "compare", "restore", "discard"};
    std::string action = "look";
    std::string path{};  // of one history; empty means all of this node
    Fields fields() { return {Field("do", &action).one_of(kActions), {"path", &path}}; }
};

struct HistoryVersion {
    std::string bucket{};
    std::string key{};
    std::string version_id{};
    std::string kind{};
    std::uint64_t size = 0;
    std::string to_bucket{};
    std::string error{};
    Fields fields() {
        return {{"bucket", &bucket}, {"key", &key},   {"version_id", &version_id},
                {"kind", &kind},     {"size", &size}, {"to_bucket", &to_bucket},
                {"error", &error}};
    }
};

struct HistoryReport {
    static constexpr std::string_view kComparing = "comparing";
    static constexpr std::string_view kDiffers = "differs";
    static constexpr std::string_view kUnreadable = "unreadable";
    static constexpr std::string_view kMissing = "missing";
    static constexpr std::string_view kNeedsRestart = "needs_restart";
    static constexpr std::string_view kRestored = "restored";
    static constexpr std::string_view kDiscarded = "discarded";
    // The limit for each list, so that a response stays within a few megabytes.
    static constexpr std::size_t kMostListed = 1000;

    std::string path{};
    std::string state{kComparing};
    std::string summary{};
    std::uint64_t version_count = 0;
    std::uint64_t failed_count = 0;
    std::uint64_t change_count = 0;
    std::vector<HistoryVersion> versions{};
    std::vector<AuditRecord> changes{};
    [[nodiscard]] bool is_settled() const { return state == kRestored || state == kDiscarded; }
    Fields fields() {
        return {{"path", &path},
                {"state", &state},
                {"summary", &summary},
                {"version_count", &version_count},
                {"failed_count", &failed_count},
                {"change_count", &change_count},
                {"versions", &versions},
                {"changes", &changes}};
    }
};

struct HistoryAnswer {
    bool working = false;
    std::vector<HistoryReport> histories{};
    std::vector<HistoryNotice> elsewhere{};
    Fields fields() {
        return {{"working", &working}, {"histories", &histories}, {"elsewhere", &elsewhere}};
    }
};

// The work on second histories, implemented by the node. Control loop only.
class HistoryControl {
  public:
    virtual ~HistoryControl() = default;
    // Starts the work. Fails with `kConflict` while an earlier request is in progress, and with
    // `kNotFound` if no history has the path.
    virtual Result<void> begin(ResolveRequest request, proto::Caller caller) = 0;
    [[nodiscard]] virtual HistoryAnswer report() const = 0;
    // Returns the histories of all members that wait for the operator or are being compared.
    [[nodiscard]] virtual std::vector<HistoryNotice> notices() const = 0;
};

struct HistoryCall : Call {
    explicit HistoryCall(Backend* node);
    HistoryControl* histories;
};

runtime::Task<Result<HistoryAnswer>> resolve_history(HistoryCall* node, ResolveRequest request);

}  // namespace hamster::admin
