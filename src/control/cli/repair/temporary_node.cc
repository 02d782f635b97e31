#include "cli/repair/temporary_node.h"

#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>
#include <sstream>

#include "cli/disks/spare_socket.h"
#include "cli/offline.h"
#include "cli/ownership.h"
#include "cli/verbs/serve.h"

namespace hamster::cli {

namespace {

// As long as the packaged service gets (TimeoutStopSec).
constexpr std::chrono::seconds kNodeStopsWithin{60};

runtime::Task<Result<int>> no_offline_work(const Offline* /*offline*/) { co_return kExitOk; }

void close_to_clients(node::Options* options) {
    options->s3_address.clear();
    options->admin_address.clear();
    options->website_address.clear();
    options->website_url.clear();
    options->console.is_on = false;
    options->console.address.clear();
    options->tls_cert.clear();
    options->tls_key.clear();
    options->declared.clear();
    options->buckets.clear();
    options->is_temporary = true;
}

// Call it after the settings and keys have been read, which perhaps only root can do.
Result<void> become_temporary_node(node::Options* options, const std::string& user,
                                   const ParentPipe* parent, pid_t parent_pid) {
    close_to_clients(options);
    TRY(switch_to_user(user));
    // Otherwise this switches to the owner of the disks. The start repeats the check, and reports
    // its error.
    const auto ignore = [](const Error&) { return kExitFailed; };
    (void)run_as_node_user(options->disks, ignore, no_offline_work);
    // A switch of user would clear this setting.
    if (::prctl(PR_SET_PDEATHSIG, SIGTERM) != 0 || ::getppid() != parent_pid) {
        return fail(Code::kClosed, "the node cannot be made to end with this command");
    }
    parent->send({{"spare", make_spare_address(options->disks.paths.front())}});
    options->on_waiting = [parent](const std::string& why, Reason reason) {
        parent->send({{"waits", why}, {"reason", static_cast<int>(reason)}});
    };
    return {};
}

}  // namespace

Result<TemporaryNode> TemporaryNode::start(const Args& args, const Terminal& terminal,
                                           const std::string& user, bool accepts_lost_segments) {
    const auto serve = [&, parent_pid = ::getpid()](const ParentPipe& parent) {
        std::ostringstream hidden;
        Terminal muted{hidden, hidden, [&terminal](const char* name) {
                           return std::string_view(name) == "NOTIFY_SOCKET" ? nullptr
                                                                            : terminal.env(name);
                       }};
        ServeHooks hooks;
        hooks.adjust = [&](crypto::KeySource*, node::Options* options) {
            options->shards.accept_lost_segments = accepts_lost_segments;
            return become_temporary_node(options, user, &parent, parent_pid);
        };
        hooks.on_failure = [&parent](const Error& error) { parent.send_error(error); };
        hooks.may_make_node = false;
        const Exit exit = run_serve_with(args, muted, hooks);
        if (!exit) parent.send_error(exit.error().error);
    };
    TRY_ASSIGN(ChildProcess child, ChildProcess::start(serve));
    return TemporaryNode(std::move(child));
}

bool TemporaryNode::poll() {
    for (const boost::json::object& message : child_.receive(std::chrono::milliseconds(0))) {
        if (const boost::json::value* const spare = message.if_contains("spare")) {
            spare_address_ = std::string(spare->as_string());
            continue;
        }
        last_wait_ = {Code::kPrecondition, std::string(message.at("waits").as_string()),
                      static_cast<Reason>(message.at("reason").as_int64())};
    }
    return !child_.has_ended();
}

void TemporaryNode::stop() { child_.terminate(kNodeStopsWithin); }

Error TemporaryNode::why_ended() const {
    return child_.error().value_or(
        Error{Code::kClosed,
              "the node has ended right after its start. Start it as usual: its log says why"});
}

}  // namespace hamster::cli
