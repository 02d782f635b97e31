// Second histories (docs/adr/0117): the operation that lists, restores and discards them. The work
// can take long, so it runs in a job of the node, and the caller polls with "look".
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
    std::string path{};  // empty: all of this node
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
    // Of each list, so that an answer stays within a few megabytes.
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

// Implemented by the node. Control loop.
class HistoryControl {
  public:
    virtual ~HistoryControl() = default;
    // kConflict: an earlier request is still being worked on. kNotFound: no history has the path.
    virtual Result<void> begin(ResolveRequest request, proto::Caller caller) = 0;
    [[nodiscard]] virtual HistoryAnswer report() const = 0;
    // Those of all members that wait for the operator, or are being compared.
    [[nodiscard]] virtual std::vector<HistoryNotice> notices() const = 0;
};

struct HistoryCall : Call {
    explicit HistoryCall(Backend* node);
    HistoryControl* histories;
};

runtime::Task<Result<HistoryAnswer>> resolve_history(HistoryCall* node, ResolveRequest request);

}  // namespace hamster::admin
