// The records of one node that do not pass through apply: refused requests, sign-ins and reads.
// They wait here, in memory, until the audit export takes them.
//
// Each record is either kept or counted in a LEFT_OUT record. What is kept is bounded in bytes per
// day and in memory, for each lane apart: so nobody fills the locked bucket, and no lane crowds out
// another. Any loop.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/metrics.h"
#include "proto/records.pb.h"
#include "s3/audit/sink.h"

namespace hamster::feed {

struct Lane {
    std::string_view name;  // in metrics, and the `value` of its LEFT_OUT records
    proto::FeedRecord::Kind kind;
    std::uint64_t bytes_per_day;
    std::uint64_t bytes_at_once;  // after a quiet time
    std::uint64_t bytes_held;
    bool is_shared_out;  // one user or address gets only a part
};
inline constexpr std::array<Lane, 7> kLanes{{
    {"strangers_refused", proto::FeedRecord::REFUSED, 4 << 20, 512 << 10, 512 << 10, true},
    {"users_refused", proto::FeedRecord::REFUSED, 64 << 20, 8 << 20, 4 << 20, true},
    {"failed_sign_ins", proto::FeedRecord::SIGN_IN, 1 << 20, 256 << 10, 256 << 10, true},
    {"sign_ins", proto::FeedRecord::SIGN_IN, 16 << 20, 1 << 20, 1 << 20, true},
    {"strangers_reads", proto::FeedRecord::READ, 16 << 20, 2 << 20, 1 << 20, true},
    {"links_reads", proto::FeedRecord::READ, 256 << 20, 32 << 20, 4 << 20, false},
    {"users_reads", proto::FeedRecord::READ, 16ULL << 30, 1 << 30, 32 << 20, false},
}};

// What a record counts as: no less than its line in an exported file.
std::uint64_t cost_of(const proto::FeedRecord& record);

class NodeStream final : public s3::AuditSink {
  public:
    // Ms since 1970, and ms of a clock that never leaps. Any loop.
    struct Clocks {
        std::function<std::uint64_t()> cluster_ms;
        std::function<std::uint64_t()> steady_ms;
    };
    // `metrics` outlives it.
    NodeStream(Clocks clocks, base::Metrics* metrics);

    // It is on while `target` is an export that is on. What it holds stays until it is taken.
    // Reads of the export's files get no record, or a program that reads each new file would cause
    // the next one.
    void follow(const proto::FeedTarget& target);
    void note(s3::Standing standing, proto::FeedRecord record) override;

    // The cost of what take() would give; 0: nothing.
    [[nodiscard]] std::uint64_t held_bytes() const;
    // All that it holds, in the order of arrival, and then a LEFT_OUT record for each lane that has
    // left some out. They are regular (meta/schema/feed.h), and have no sequence.
    std::vector<proto::FeedRecord> take();

  private:
    static constexpr std::size_t kShares = 64;  // users and addresses are hashed to these
    struct Account {
        // Bytes are paid for with time: until when that is spent.
        std::uint64_t paid_at_us = 0;
        std::array<std::uint64_t, kShares> share_paid_at_us = {};
        std::uint64_t held = 0;
        std::uint64_t left_out = 0;
        std::uint64_t left_out_since_ms = 0;
        base::Counter* kept_total = nullptr;
        base::Counter* left_out_total = nullptr;
    };
    bool admit(std::size_t lane, std::size_t share, std::uint64_t cost);
    [[nodiscard]] bool is_read_of_export(const proto::FeedRecord& record) const;

    Clocks clocks_;
    mutable std::mutex mutex_;  // held for a moment
    std::array<Account, kLanes.size()> accounts_;
    std::vector<proto::FeedRecord> held_;
    std::string export_bucket_;  // empty: it is not in this cluster
    std::string export_prefix_;
};

}  // namespace hamster::feed
