#include "cli/control_client.h"

#include <fmt/format.h>
#include <unistd.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <filesystem>
#include <memory>
#include <ostream>
#include <utility>

#include "admin/control_socket.h"
#include "admin/ops/backups/backup_restore.h"
#include "admin/ops/backups/plans.h"
#include "admin/ops/backups/snapshots.h"
#include "admin/ops/declare/apply.h"
#include "admin/ops/repair_plan.h"
#include "admin/ops/transfer/import_iam.h"
#include "base/reason.h"
#include "cli/disks/spare_socket.h"
#include "cli/ownership.h"
#include "cli/remote/diagnosis.h"
#include "cli/remote/endpoint.h"
#include "http/client.h"
#include "node/data_dir.h"
#include "runtime/real/loops.h"
#include "runtime/real/unix_socket.h"

namespace hamster::cli {

using runtime::Task;
using runtime::real::Loops;
namespace json = boost::json;

namespace {

constexpr runtime::Micros kCallDeadline = std::chrono::seconds(30);
constexpr std::size_t kMaxAnswerBytes = 64U << 20U;

// An import of users commits each one, and only its answer says who has got fewer permissions or
// was left out.
runtime::Micros patience_for(const admin::Operation& operation) {
    if (&operation == &admin::operation_of(admin::import_iam)) return std::chrono::hours(12);
    if (&operation == &admin::operation_of(admin::apply_file)) return std::chrono::hours(12);
    // These open the repository of a backup, which may be slow, or a disk that must spin up.
    for (const admin::Operation* slow :
         {&admin::operation_of(admin::add_backup), &admin::operation_of(admin::set_backup),
          &admin::operation_of(admin::prepare_backup),
          &admin::operation_of(admin::list_backup_snapshots),
          &admin::operation_of(admin::forget_backup_snapshots),
          &admin::operation_of(admin::search_backup)}) {
        if (&operation == slow) return admin::kPlacePatience;
    }
    return kCallDeadline;
}

Task<int> exchange_main(Loops* loops, http::ClientOptions options, http::Request request,
                        Result<http::Answer>* out) {
    http::Client client(&loops->control(), std::move(options));
    request.deadline = loops->control().clock.now() + request.step_timeout;
    auto answer = co_await client.ask(std::move(request), kMaxAnswerBytes);
    *out = std::move(answer);
    co_return 0;
}

// Returns null if the body is not JSON.
json::value json_in(const http::Answer& answer) {
    boost::system::error_code ignored;
    return json::parse(answer.body, ignored);
}

// A failure of the admin API names only the reasons for which a node waits at its start. The others
// are restored from the message.
Reason reason_of_node(const admin::Failure& failure) {
    const std::string_view text = failure.message;
    if (text.starts_with("this node does not know /")) return Reason::kUnknownOperation;
    if (text == "the node is starting") return Reason::kNodeStarting;
    return admin::reason_named(failure.reason);
}

Error error_of_node(const admin::Failure& failure) {
    Error error{Code::kInvalid, failure.message, reason_of_node(failure)};
    if (error.reason == Reason::kUnknownOperation) {
        error.context +=
            ": it runs an older release than this command. Upgrade the node, or "
            "restart it if the new binary is installed already";
    }
    if (error.reason == Reason::kNodeStarting) error.context += ": try again in a moment";
    return error;
}

std::uint64_t unix_ms_here() {
    const auto since = std::chrono::system_clock::now().time_since_epoch();
    return static_cast<std::uint64_t>(since / std::chrono::milliseconds(1));
}

Result<json::value> call_endpoint(const Endpoint& endpoint, const admin::Operation& operation,
                                  std::string body) {
    if (exposes_secret(endpoint, operation)) {
        *endpoint.warnings << fmt::format(
            "hamster: warning: {} is plain HTTP: others on the network can read the secret of "
            "this command. Use https://\n",
            endpoint.text());
    }
    const auto answer = exchange(
        endpoint.client, signed_request(endpoint, operation, std::move(body), unix_ms_here()),
        patience_for(operation));
    if (!answer) return std::unexpected(why_no_answer(endpoint, operation, answer.error()));
    const unsigned status = answer->head.status;
    json::value value = json_in(*answer);
    if (status == 200 && value.is_object()) return value;
    const auto failure = admin::from_json<admin::Failure>(value);
    if (!failure || failure->error.empty()) return std::unexpected(why_no_node(endpoint, *answer));
    if (status != 401 && status != 403) return std::unexpected(error_of_node(*failure));
    return std::unexpected(why_denied(endpoint, answer->head, *failure, unix_ms_here()));
}

}  // namespace

Error why_not_running(const std::string& data_dir) {
    const auto accessible = check_access(data_dir);
    if (!accessible) return accessible.error();
    std::error_code ignored;
    if (!std::filesystem::exists(data_dir, ignored)) {
        return {Code::kUnavailable, fmt::format("there is no directory {}: is -data-dir right, and "
                                                "its disk mounted?",
                                                data_dir)};
    }
    if (runtime::real::has_placeholder_for_socket(
            fmt::format("{}/{}", data_dir, node::kControlSocket))) {
        return {Code::kUnavailable,
                fmt::format("commands cannot reach a node on {}: at its last start, it found that "
                            "the file system holds no socket. Stop the node, copy the directory "
                            "with `cp -a` to ext4, XFS or btrfs, and start the node there. Until "
                            "then, most commands work with -endpoint",
                            data_dir)};
    }
    return {Code::kUnavailable,
            fmt::format("no node is running on {0}, or it is still starting. To start it: "
                        "`systemctl start hamster`, or without the service: `hamster serve "
                        "-data-dir {0}`. If the service was started, `journalctl -u hamster` says "
                        "what it does. Changed settings need a restart",
                        data_dir)};
}

Result<http::Answer> exchange(http::ClientOptions client, http::Request request,
                              runtime::Micros step_timeout) {
    request.step_timeout = step_timeout;
    runtime::real::Options options;
    options.io_loops = 1;
    options.pool_threads = 1;
    TRY_ASSIGN(const std::unique_ptr<Loops> loops, Loops::create(options));
    Result<http::Answer> outcome = fail(Code::kClosed, "interrupted");
    (void)loops->run(exchange_main(loops.get(), std::move(client), std::move(request), &outcome),
                     nullptr);
    return outcome;
}

std::string control_address(const std::string& data_dir) {
    std::error_code error;
    std::filesystem::path path = std::filesystem::absolute(data_dir, error);
    if (error) path = data_dir;
    return fmt::format("unix:{}", (path.lexically_normal() / node::kControlSocket).string());
}

std::string address_of_node(const std::string& data_dir) {
    const std::string spare = find_spare_address(data_dir);
    return spare.empty() ? control_address(data_dir) : spare;
}

std::string flags_of_node(const Args& args) {
    if (args.endpoint == nullptr) return "-data-dir " + args.at("data-dir");
    const auto ca = args.value("endpoint-ca");
    return "-endpoint " + args.endpoint->text() + (ca ? " -endpoint-ca " + *ca : "");
}

Result<json::value> call_socket_at(const std::string& address, const admin::Operation& operation,
                                   std::string body) {
    http::ClientOptions client;
    client.address = address;
    http::Request request;
    request.method = operation.method;
    request.url = {{false, "node", 80}, std::string(operation.path)};
    request.body = std::move(body);
    const auto answer = exchange(std::move(client), std::move(request), patience_for(operation));
    if (!answer) return fail(answer.error(), "asking the node");
    json::value value = json_in(*answer);
    if (answer->head.status == 200 && value.is_object()) return value;
    const auto failure = admin::from_json<admin::Failure>(value);
    if (failure) return std::unexpected(error_of_node(*failure));
    return fail(Code::kCorrupt,
                fmt::format("the node answered {}, without a JSON object", answer->head.status));
}

Result<json::value> call_node(const Args& args, const admin::Operation& operation,
                              std::string body) {
    if (operation.method == "GET") body.clear();
    if (args.endpoint != nullptr) return call_endpoint(*args.endpoint, operation, std::move(body));
    const std::string data_dir = args.at("data-dir");
    auto answer = call_socket_at(address_of_node(data_dir), operation, std::move(body));
    if (answer || answer.error().code != Code::kUnavailable) return answer;
    return std::unexpected(why_not_running(data_dir));
}

int show(const Args& args, Terminal& terminal, const json::value& json, std::string_view text) {
    terminal.out << (args.is_on("json") ? json::serialize(json) : text) << "\n";
    return kExitOk;
}

}  // namespace hamster::cli
