// Opens the addresses on which a node serves clients: S3, websites and the console. Each address
// gets one Front, an S3 server with its own listener (front.h), on each I/O loop. Internal to
// node/. Call it on the control event loop.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/console_server.h"
#include "node/front.h"
#include "node/node.h"

namespace hamster::node {

class Fronts {
  public:
    // The components of the node that requests use.
    struct Parts {
        admin::Backend* backend;
        base::Metrics* metrics;
        objects::Service* objects;
        meta::Group* metadata;
        keys::KeyRing* key_ring;
        const admin::HealthChecks* checks;
        const admin::RootKeyPairs* root;
        const admin::Identities* identities;
        s3::AuditSink* audit;
        const transfer::Context* transfers;
        s3::Trace* trace;
        reconcile::LostBytes* lost_bytes;
        s3::FreeSpace* free_space;
        std::shared_ptr<s3::NodeLimits> limits;
        decltype(s3::ServerOptions::may_stop) may_stop;
    };
    // This class fills it in. It must also outlive the ConsoleServer, whose fronts use it.
    struct Shared {
        std::unique_ptr<runtime::TlsServer> tls;  // null without TLS
        std::unique_ptr<s3::BucketTraffic> traffic;
    };

    // All pointers outlive it.
    Fronts(runtime::World* control, std::vector<runtime::World*> io, const Options* options,
           Parts parts, Shared* shared)
        : control_(control),
          io_(std::move(io)),
          options_(options),
          parts_(std::move(parts)),
          shared_(shared) {}

    // Loads the TLS files, and serves S3 and websites.
    runtime::Task<Result<void>> open();
    // Call it after open(). `console` owns the fronts that this creates.
    runtime::Task<Result<void>> open_console(ConsoleServer* console);
    // Returns the fronts of S3 and websites. Drain each of them, even if open() has failed.
    [[nodiscard]] const std::vector<std::unique_ptr<Front>>& all() const { return fronts_; }

  private:
    runtime::Task<Result<void>> listen_on_all_loops(std::string address, s3::ServerOptions server);
    s3::ServerOptions server_options(bool is_of_console);
    std::unique_ptr<Front> make_front(runtime::World* world, const s3::ServerOptions& server,
                                      const console::SharedState* console_state);

    runtime::World* control_;
    std::vector<runtime::World*> io_;
    const Options* options_;
    Parts parts_;
    Shared* shared_;
    std::unique_ptr<mcadmin::Shared> mc_admin_;
    std::vector<std::unique_ptr<Front>> fronts_;
};

}  // namespace hamster::node
