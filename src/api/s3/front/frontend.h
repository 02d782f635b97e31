// ServerOptions holds the limits and timeouts of the S3 server. Frontend bundles the objects that
// all sessions (client connections) of one I/O loop share. The Server keeps both alive until its
// last session has ended.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "runtime/world.h"
#include "s3/auth/authenticator.h"
#include "s3/front/admission.h"
#include "s3/front/connection_balancer.h"
#include "s3/front/connection_limiter.h"
#include "s3/front/context.h"
#include "s3/front/digest_lane.h"
#include "s3/front/request_metrics.h"
#include "s3/front/slow_readers.h"
#include "s3/wire/http_body.h"
#include "s3/wire/reply_head.h"

namespace hamster::s3 {

class Endpoint;

struct ServerOptions {
    // These three are shared by all loops of the node: `connection_limiter` limits the connections,
    // `limits` the requests, and `balancer` balances the connections over the loops. If one is
    // null, the server creates its own, with the defaults.
    std::shared_ptr<ConnectionLimiter> connection_limiter;
    std::shared_ptr<NodeLimits> limits;
    std::shared_ptr<ConnectionBalancer> balancer;
    int shed_status = 503;    // the HTTP status of SlowDown: 503 or 429
    DigestBatchers batchers;  // shared between the node's loops, through copies of these options

    runtime::Micros idle = std::chrono::seconds(30);  // for the next request to begin
    runtime::Micros head = std::chrono::seconds(10);  // for its head to be complete, once begun
    // How long a client may take to accept each kWritePiece. `busy_write` applies when the node
    // is short of memory or busy.
    runtime::Micros write = std::chrono::minutes(10);
    runtime::Micros busy_write = std::chrono::seconds(60);
    BodyDeadlines body;
    // For discarding the body of a rejected request: the longest pause, and the longest total time.
    runtime::Micros linger_pause = std::chrono::seconds(5);
    runtime::Micros linger = std::chrono::seconds(30);

    BucketTraffic* traffic = nullptr;  // of the whole node; null: nothing is counted by bucket
    Endpoint* endpoint = nullptr;  // this loop's; it gets every request. Null: they are S3 requests
    Endpoint* minio_admin = nullptr;  // of this loop, for MinIO's admin API. Null: that is off
    // Whether the cluster can do without this node, for MinIO's maintenance check. If unset, it
    // cannot.
    std::function<runtime::Task<bool>()> may_stop = {};
    bool serves_websites = false;  // instead of S3
};

inline constexpr std::size_t kWritePiece = 256 * 1024;  // bytes
// An unread body of up to this size is discarded, so that the connection can be kept.
inline constexpr std::uint64_t kMaxDrainBytes = 64 * 1024;
// The same after PreconditionFailed. Proxmox Backup Server learns by that answer that a chunk of up
// to 16 MiB is stored already, and does so for most chunks. It sends the body unasked, so closing
// would save little of the transfer, and cost a handshake and a slow start.
inline constexpr std::uint64_t kMaxDrainAfterPrecondition = std::uint64_t{20} << 20U;
// How much of a rejected upload is discarded behind Traefik, which holds the response back until
// the body is sent. It exceeds the part size of common clients.
inline constexpr std::uint64_t kMaxDrainBehindTraefik = std::uint64_t{64} << 20U;
// How much of a rejected body is discarded before closing, so that a client that sends all of it
// before it reads (no Expect: 100-continue) gets the response and not a TCP reset. It exceeds the
// part size of SDKs.
inline constexpr std::uint64_t kMaxLingerBytes = 64ULL << 20;

struct Frontend {
    Context* context;
    Authenticator* authenticator;
    Handler handler;  // of every request: run_operation(), except for websites and tests
    RequestMetrics* metrics;
    ReplyHead* reply_head;
    SlowReaders* slow_readers;
    AdmissionQueue* admission_queue;
    ServerOptions options;
};

}  // namespace hamster::s3
