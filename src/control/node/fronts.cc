#include "node/fronts.h"

#include "base/assert.h"

namespace hamster::node {

using runtime::Task;

Task<Result<void>> Fronts::open() {
    if (!options_->tls_cert.empty() || !options_->tls_key.empty()) {
        auto tls = control_->network.load_tls(options_->tls_cert, options_->tls_key);
        if (!tls) co_return fail(std::move(tls).error(), "TLS (-tls-cert, -tls-key)");
        shared_->tls = std::move(*tls);
    }
    HAMSTER_ASSERT(!io_.empty());
    if (options_->s3_address.empty() && options_->website_address.empty()) co_return Result<void>{};
    if (options_->serves_mc_admin)
        mc_admin_ = std::make_unique<mcadmin::Shared>(parts_.backend, &options_->s3);
    s3::ServerOptions server = server_options(false);
    auto opened = co_await listen_on_all_loops(options_->s3_address, server);
    if (!opened) co_return fail(std::move(opened).error(), "the S3 address (-s3) cannot be used");
    // Websites share the connection limit of S3, since the process's file descriptors bound both.
    server.serves_websites = true;
    opened = co_await listen_on_all_loops(options_->website_address, server);
    if (!opened) {
        co_return fail(std::move(opened).error(),
                       "the address of websites (-website) cannot be used");
    }
    // All of them listen: only now does any of them accept.
    for (const auto& front : fronts_) co_await front->serve();
    co_return Result<void>{};
}

Task<Result<void>> Fronts::listen_on_all_loops(std::string address, s3::ServerOptions server) {
    if (address.empty()) co_return Result<void>{};
    CO_TRY(control_->network.check_free(address));
    server.balancer = std::make_shared<s3::ConnectionBalancer>();
    for (runtime::World* world : io_) {
        fronts_.push_back(make_front(world, server, nullptr));
        CO_TRY(co_await fronts_.back()->open(address, shared_->tls.get()));
    }
    co_return Result<void>{};
}

// The console has its own connection limit, so that S3 clients cannot lock an operator out.
Task<Result<void>> Fronts::open_console(ConsoleServer* console) {
    if (!options_->console.is_on) co_return Result<void>{};
    ConsoleServer::MakeFront make = [this, server = server_options(true)](
                                        runtime::World* world,
                                        const console::SharedState* console_state) {
        return make_front(world, server, console_state);
    };
    auto opened = co_await console->open(io_, std::move(make), shared_->tls.get(), options_->fetch);
    co_return opened;
}

s3::ServerOptions Fronts::server_options(bool is_of_console) {
    if (!shared_->traffic)
        shared_->traffic = std::make_unique<s3::BucketTraffic>(parts_.metrics, &control_->clock);
    s3::ServerOptions server;
    server.limits = parts_.limits;
    server.batchers = s3::DigestBatchers(options_->objects.body_memory_bytes / 16);
    server.shed_status = options_->shed_status;
    server.connection_limiter = std::make_shared<s3::ConnectionLimiter>(
        is_of_console ? options_->console_connections : options_->max_connections, parts_.metrics,
        is_of_console);
    server.traffic = shared_->traffic.get();
    server.may_stop = parts_.may_stop;
    return server;
}

std::unique_ptr<Front> Fronts::make_front(runtime::World* world, const s3::ServerOptions& server,
                                          const console::SharedState* console_state) {
    auto front = std::make_unique<Front>(world, parts_.objects, &options_->s3, parts_.metrics,
                                         parts_.key_ring, parts_.checks, parts_.root,
                                         parts_.metadata, parts_.identities, options_->fetch,
                                         server, console_state, mc_admin_.get());
    front->audit_to(parts_.audit);
    // A replica cluster receives the messages of its first (primary) site at the S3 address.
    if (console_state == nullptr && !server.serves_websites)
        front->serve_first_site(*parts_.transfers);
    front->trace_to(parts_.trace);
    front->repair_with(parts_.lost_bytes);
    front->report_space_from(parts_.free_space);
    return front;
}

}  // namespace hamster::node
