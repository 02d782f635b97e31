// Context gives an S3 handler the parts of the node that it may use: metadata, object storage,
// settings and metrics. Handler is the signature of every S3 operation. There is one Context per
// I/O loop, and it owns nothing that it points to. While requests run, only its caches change.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "access/values.h"
#include "base/metrics.h"
#include "meta/group.h"
#include "objects/service.h"
#include "runtime/world.h"
#include "s3/auth/policy_cache.h"
#include "s3/front/body.h"
#include "s3/front/rejection_log_limiter.h"
#include "s3/front/request.h"
#include "s3/wire/reply.h"

namespace hamster::reconcile {
class LostBytes;
}

namespace hamster::s3 {

struct Settings {
    std::string region = "us-east-1";  // the region that responses report
    bool takes_any_region = true;      // else clients must name `region`
    std::string domain;  // comma-separated domains for virtual-hosted style, besides localhost
    bool signature_v2 = true;
    bool access_log = false;
    bool allows_plain_keys = false;  // accept SSE-C keys over HTTP without TLS
    // The length of a day in lifecycle rules that are set through this node; 0 means 24 h. Only
    // tests shorten it.
    std::uint64_t lifecycle_day_ms = 0;
    std::vector<access::AddressRange> proxies = {};  // whose X-Forwarded-For is trusted
    std::string console_url = {};                    // the console's address; empty: unknown
    std::string website_domain = {};                 // as `domain`, for websites
    std::string public_host = {};  // of -public-url; requests to it are path style
};

class AuditSink;
class FreeSpace;
class QueryService;
class SiteService;
class Trace;

struct Context {
    runtime::World* world;  // of this loop
    // The Raft group of the metadata. It gives views, and commits commands.
    meta::Group* metadata;
    // Stores and reads the bytes of objects.
    objects::Service* objects;
    const Settings* settings;
    base::Metrics* metrics;
    keys::KeyRing* keys = nullptr;  // the keys of encrypted objects
    // Whether this node is ready to serve clients; if unset, it is. Does not block, and may be
    // called on any loop.
    std::function<bool()> is_ready = {};
    // Whether requests are rejected because another cluster expects its own node at this address.
    // Called like `is_ready`.
    std::function<bool()> is_closed = {};
    // A counter that invalidates caches. It grows with every change of users, keys, IAM entities
    // and quotas, before any view can show that change as acknowledged. Null: they never change.
    const std::atomic<std::uint64_t>* generation = nullptr;
    QueryService* queries = nullptr;  // IAM and STS; null: there are none
    PolicyCache policies = {};
    RejectionLogLimiter refused_changes = {};
    std::uint64_t no_quotas_at = 0;  // the last `generation` at which nobody had a quota
    AuditSink* audit = nullptr;      // null: refusals and reads leave no records
    bool is_of_console = false;      // its requests arrive at the web console's address
    reconcile::LostBytes* lost_bytes = nullptr;  // null only in tests
    SiteService* site = nullptr;                 // for messages from a primary site; may be null
    Trace* trace = nullptr;                      // null: requests cannot be traced
    bool is_of_website = false;       // its requests come through the listener for websites
    FreeSpace* free_space = nullptr;  // of the whole cluster; null: it is not known

    // Returns the `via` field of log and audit records for a request to `api`.
    [[nodiscard]] std::string_view via(std::string_view api) const {
        if (is_of_website) return "website";
        return is_of_console ? "console" : api;
    }
};

// Every handler parses the request, authorizes it, plans (builds the command or the read, without
// I/O), performs that, and replies. `body` is never null, but may be empty. The parameters outlive
// the task.
using Handler = runtime::Task<S3Result<Reply>> (*)(Context* context, const VerifiedRequest* request,
                                                   RequestBody* body);

}  // namespace hamster::s3
