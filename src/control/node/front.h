// The S3 front end of one I/O loop: an S3 server with its own listener, credential cache and IAM
// service. A node creates one for each loop and each kind of address (S3, websites, console).
//
// All of its parts run on that I/O loop only. The methods are called from the control event loop,
// and the coroutines among them switch to the I/O loop themselves.
#pragma once

#include <memory>
#include <string>

#include "admin/alarms/health_checks.h"
#include "admin/credentials.h"
#include "base/metrics.h"
#include "base/result.h"
#include "console/endpoint.h"
#include "iam/service.h"
#include "mcadmin/endpoint.h"
#include "objects/service.h"
#include "runtime/world.h"
#include "s3/front/context.h"
#include "s3/front/server.h"
#include "sites/site_server.h"

namespace hamster::node {

class Front {
  public:
    // All pointers must outlive the front end, and `world` is that of its loop. With
    // `console_state`, the console's shared state, it serves the console instead of S3. Without
    // `mc_admin`, MinIO's admin API is off.
    Front(runtime::World* world, objects::Service* objects, const s3::Settings* settings,
          base::Metrics* metrics, keys::KeyRing* keys, const admin::HealthChecks* checks,
          const admin::RootKeyPairs* root, meta::Group* metadata,
          const admin::Identities* identities, iam::Fetch fetch, const s3::ServerOptions& options,
          const console::SharedState* console_state, mcadmin::Shared* mc_admin);

    // Call these five before open(). What they are given must outlive the front end.
    void audit_to(s3::AuditSink* sink) { context_.audit = sink; }
    // Makes it serve the messages of the first site (the cluster that takes writes) when this
    // cluster is that site's replica. `transfers` is what imports and replication share.
    void serve_first_site(transfer::Context transfers);
    void trace_to(s3::Trace* trace) { context_.trace = trace; }
    // `lost_bytes` restores the data of versions that have too few shards left.
    void repair_with(reconcile::LostBytes* lost_bytes) { context_.lost_bytes = lost_bytes; }
    void report_space_from(s3::FreeSpace* free_space) { context_.free_space = free_space; }

    // Binds the address. Connections wait until serve().
    runtime::Task<Result<void>> open(std::string address, runtime::TlsServer* tls);
    runtime::Task<void> serve();
    // Serves a connection that was accepted elsewhere, until it closes.
    runtime::Task<void> serve_to_end(std::unique_ptr<runtime::Stream> stream);
    // Call once, even if open() failed or was never called. Returns true if all requests finished
    // within `limit`.
    runtime::Task<bool> drain(runtime::Micros limit);

  private:
    runtime::Task<Result<void>> open_here(std::string address, runtime::TlsServer* tls);
    runtime::Task<bool> serve_here();
    runtime::Task<bool> serve_to_end_here(std::unique_ptr<runtime::Stream> stream);
    runtime::Task<bool> drain_here(runtime::Micros limit);

    runtime::World* world_;
    s3::Context context_;
    admin::Credentials credentials_;
    iam::Service iam_;
    std::unique_ptr<sites::SiteServer> site_server_;
    std::unique_ptr<console::Endpoint> endpoint_;
    std::unique_ptr<mcadmin::Endpoint> mc_endpoint_;
    s3::Server server_;
    std::unique_ptr<runtime::Listener> listener_;
};

}  // namespace hamster::node
