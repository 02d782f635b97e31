#include "cli/provider_fetch.h"

#include <fmt/format.h>

#include <functional>
#include <utility>

#include "http/client.h"
#include "runtime/real/network.h"

namespace hamster::cli {

using runtime::Task;

namespace {

constexpr runtime::Micros kProviderPatience = std::chrono::seconds(10);
constexpr std::size_t kMaxProviderAnswer = 256U << 10U;  // a hundred keys with their certificates

// Each I/O loop asks twice in five minutes: no connection is worth keeping.
Task<Result<std::string>> fetch_from_provider(http::ClientOptions options, runtime::World* world,
                                              std::string url) {
    http::Request request;
    CO_TRY_ASSIGN(request.url, http::parse_url(url));
    request.headers = {{"Accept", "application/json, */*"}};
    request.redirects = http::Redirects::kPublic;
    request.deadline = world->clock.now() + kProviderPatience;
    http::Client client(world, std::move(options));
    auto answer = co_await client.ask(std::move(request), kMaxProviderAnswer);
    if (!answer) co_return fail(std::move(answer).error(), url);
    if (answer->head.status == 200) co_return std::move(answer->body);
    co_return fail(Code::kUnavailable, fmt::format("{} answers {}", url, answer->head.status));
}

}  // namespace

Result<iam::Fetch> provider_fetch(const Args& args, const Terminal& terminal) {
    http::ClientOptions options;
    options.ca_path = args.value("oidc-ca").value_or("");
    options.proxies = http::Proxies::from(terminal.env);
    if (!options.ca_path.empty()) {
        const auto usable = runtime::real::check_ca_file(options.ca_path);
        if (!usable) return fail(usable.error(), "-oidc-ca");
    }
    return std::bind_front(fetch_from_provider, std::move(options));
}

}  // namespace hamster::cli
