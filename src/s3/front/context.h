// The parts of the node that a handler may use, and the type of a handler. There is one Context per
// I/O loop. While requests run, only its caches change.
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
#include "s3/front/refusal_budget.h"
#include "s3/front/request.h"
#include "s3/wire/reply.h"

namespace hamster::reconcile {
class LostBytes;
}

namespace hamster::s3 {

struct Settings {
    std::string region = "us-east-1";  // that answers name
    bool takes_any_region = true;      // else clients must name `region`
    std::string domain;  // virtual-hosted style under these names, between commas, and localhost
    bool signature_v2 = true;
    bool access_log = false;
    bool allows_plain_keys = false;  // encryption keys of clients over HTTP without TLS
    // In lifecycle rules that are set here; 0: 24 h. Shorter for tests only.
    std::uint64_t lifecycle_day_ms = 0;
    std::vector<access::AddressRange> proxies = {};  // whose X-Forwarded-For is believed
    std::string console_url = {};                    // where browsers reach it; empty: not known
    std::string website_domain = {};                 // as `domain`, for websites
    std::string public_host = {};  // of -public-url; requests to it are path style
};

class AuditSink;
class QueryService;
class SiteService;
class Trace;

struct Context {
    runtime::World* world;  // of this loop
    meta::Group* metadata;
    objects::Service* objects;
    const Settings* settings;
    base::Metrics* metrics;
    keys::KeyRing* keys = nullptr;  // of encrypted objects
    // Whether clients get answers here; empty: they do. Answers at once, on any loop.
    std::function<bool()> is_ready = {};
    // Whether clients are turned away, because this node is not the one they mean; the same.
    std::function<bool()> is_closed = {};
    // Grows with every change of users, keys, entities and quotas, before a view can have it as
    // acknowledged. Null: they never change.
    const std::atomic<std::uint64_t>* generation = nullptr;
    QueryService* queries = nullptr;  // IAM and STS; null: there are none
    PolicyCache policies = {};
    RefusalBudget refused_changes = {};
    std::uint64_t no_quotas_at = 0;  // the last `generation` at which nobody had a quota
    AuditSink* audit = nullptr;      // null: refusals and reads leave no records
    bool is_of_console = false;      // its requests come through the console's address
    reconcile::LostBytes* lost_bytes = nullptr;  // null only in tests
    SiteService* site = nullptr;                 // answers a first site; null: nobody does
    Trace* trace = nullptr;                      // null: nobody can watch
    bool is_of_website = false;  // its requests come through the listener for websites

    // How a request to `api` has come, as records say it.
    [[nodiscard]] std::string_view via(std::string_view api) const {
        if (is_of_website) return "website";
        return is_of_console ? "console" : api;
    }
};

// Every handler: parse, authorize, plan (pure), perform, reply. `body` is never null (it may be
// empty). Parameters outlive the task.
using Handler = runtime::Task<S3Result<Reply>> (*)(Context* context, const VerifiedRequest* request,
                                                   RequestBody* body);

}  // namespace hamster::s3
