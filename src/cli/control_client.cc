#include "cli/control_client.h"

#include <fmt/format.h>
#include <unistd.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <memory>
#include <optional>
#include <ostream>
#include <utility>

#include "admin/control.h"
#include "cli/ownership.h"
#include "http/client.h"
#include "node/data_dir.h"
#include "runtime/real/loops.h"

namespace hamster::cli {

using runtime::Task;
using runtime::real::Loops;
namespace json = boost::json;

namespace {

constexpr runtime::Micros kCallDeadline = std::chrono::seconds(30);
constexpr std::size_t kMaxAnswerBytes = 64U << 20U;

// Nobody listens on the control socket of this directory, as far as this user can tell.
Error why_not_running(const std::string& data_dir) {
    const auto accessible = check_access(data_dir);
    if (!accessible) return accessible.error();
    std::error_code ignored;
    if (!std::filesystem::exists(data_dir, ignored)) {
        return {Code::kUnavailable, fmt::format("there is no directory {}: is -data-dir right, and "
                                                "its disk mounted?",
                                                data_dir)};
    }
    return {Code::kUnavailable,
            fmt::format("no node is running on {0}, or it is still starting. To start it: "
                        "`systemctl start hamster`, or without the service: `hamster serve "
                        "-data-dir {0}`",
                        data_dir)};
}

Task<int> exchange_main(Loops* loops, std::string address, http::Request request,
                        std::optional<Result<http::Answer>>* out) {
    http::ClientOptions options;
    options.address = std::move(address);
    http::Client client(&loops->control(), std::move(options));
    request.deadline = loops->control().clock.now() + kCallDeadline;
    request.patience = kCallDeadline;
    auto answer = co_await client.ask(std::move(request), kMaxAnswerBytes);
    out->emplace(std::move(answer));
    co_return 0;
}

}  // namespace

std::string control_address(const std::string& data_dir) {
    std::error_code error;
    std::filesystem::path path = std::filesystem::absolute(data_dir, error);
    if (error) path = data_dir;
    return fmt::format("unix:{}", (path.lexically_normal() / node::kControlSocket).string());
}

Result<json::value> call_node(const std::string& data_dir, const admin::Operation& operation,
                              std::string body) {
    runtime::real::Options options;
    options.io_loops = 1;
    options.pool_threads = 1;
    TRY_ASSIGN(const std::unique_ptr<Loops> loops, Loops::create(options));
    http::Request request;
    request.method = operation.method;
    request.url = {{false, "node", 80}, std::string(operation.path)};
    if (operation.method != "GET") request.body = std::move(body);
    std::optional<Result<http::Answer>> outcome;
    (void)loops->run(exchange_main(loops.get(), control_address(data_dir), request, &outcome),
                     [](int) { ::_exit(kExitFailed); });
    if (!outcome) return fail(Code::kUnavailable, "interrupted");
    if (!*outcome) {
        if (outcome->error().code != Code::kUnavailable)
            return fail(outcome->error(), "asking the node");
        return std::unexpected(why_not_running(data_dir));
    }
    const unsigned status = (*outcome)->head.status;
    boost::system::error_code error;
    json::value value = json::parse((*outcome)->body, error);
    if (error) return fail(Code::kCorrupt, fmt::format("the node answered {}", status));
    if (status != 200) {
        const auto failure = admin::from_json<admin::Failure>(value);
        if (failure && failure->message.starts_with("this node does not know /")) {
            return fail(Code::kInvalid,
                        failure->message +
                            ": it runs an older release than this command. Upgrade the node, or "
                            "restart it if the new binary is installed already");
        }
        return fail(Code::kInvalid,
                    failure ? failure->message : fmt::format("the node answered {}", status));
    }
    if (!value.is_object()) return fail(Code::kCorrupt, "the node's answer is no JSON object");
    return value;
}

int show(const Args& args, Terminal& terminal, const json::value& json, std::string_view text) {
    terminal.out << (args.is_on("json") ? json::serialize(json) : text) << "\n";
    return kExitOk;
}

int report_failure(Terminal& terminal, const Error& error) {
    return report_error(terminal, error,
                        error.code == Code::kUnavailable ? kExitNotRunning : kExitFailed);
}

}  // namespace hamster::cli
