// The limits and timeouts of the S3 server, and the objects that all sessions of one I/O loop
// share. The Server keeps them alive until its last session has ended.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "runtime/world.h"
#include "s3/auth/authenticator.h"
#include "s3/front/admission.h"
#include "s3/front/context.h"
#include "s3/front/digest_lane.h"
#include "s3/front/places.h"
#include "s3/front/request_metrics.h"
#include "s3/front/slow_readers.h"
#include "s3/front/spread.h"
#include "s3/wire/http_body.h"
#include "s3/wire/reply_head.h"

namespace hamster::s3 {

class Door;

struct ServerOptions {
    // Of the whole node. Null: the server has its own, with the defaults.
    std::shared_ptr<Places> places;
    std::shared_ptr<NodeLimits> limits;
    std::shared_ptr<Spread> spread;
    int shed_status = 503;    // of SlowDown; or 429
    DigestBatchers batchers;  // copies of these options share them: the loops of a node

    runtime::Micros idle = std::chrono::seconds(30);  // for the next request to begin
    runtime::Micros head = std::chrono::seconds(10);  // for its head to be complete, once begun
    // For each kWritePiece to be taken; only so long when others need its memory.
    runtime::Micros write = std::chrono::minutes(10);
    runtime::Micros crowded_write = std::chrono::seconds(60);
    BodyDeadlines body;
    // A refused body: how long it may pause, and how long it may come in all.
    runtime::Micros linger_pause = std::chrono::seconds(5);
    runtime::Micros linger = std::chrono::seconds(30);

    BucketTraffic* traffic = nullptr;  // of the whole node; null: nothing is counted by bucket
    Door* door = nullptr;         // of this loop; it gets every request. Null: they are S3's own
    Door* minio_admin = nullptr;  // of this loop, for MinIO's admin API. Null: that is off
    // Whether the cluster can do without this node. Empty: it cannot.
    std::function<runtime::Task<bool>()> may_stop = {};
    bool serves_websites = false;  // instead of S3
};

inline constexpr std::size_t kWritePiece = 256 * 1024;      // bytes
inline constexpr std::uint64_t kMaxDrainBytes = 64 * 1024;  // of an unread body, to keep on
// Of a refused upload. That is more than the parts of common clients have.
inline constexpr std::uint64_t kMaxDrainBehindTraefik = std::uint64_t{64} << 20U;
// Of a refused body, read and dropped so that a client which sends all of it before it listens
// (no Expect: 100-continue) gets the answer and not a reset. More than the parts SDKs cut.
inline constexpr std::uint64_t kMaxLingerBytes = 64ULL << 20;

struct Frontend {
    Context* context;
    Authenticator* authenticator;
    Handler handler;  // of every request: run_operation(), except for websites and tests
    RequestMetrics* metrics;
    ReplyHead* reply_head;
    SlowReaders* slow_readers;
    WaitingRoom* waiting_room;
    ServerOptions options;
};

}  // namespace hamster::s3
