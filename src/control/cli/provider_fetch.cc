#include "cli/provider_fetch.h"

#include <functional>
#include <utility>

#include "http/client.h"
#include "runtime/real/network.h"

namespace hamster::cli {

using runtime::Task;

namespace {

constexpr runtime::Micros kProviderPatience = std::chrono::seconds(10);
constexpr std::size_t kMaxProviderAnswer = 256U << 10U;  // a hundred keys with their certificates

// A provider is asked seldom: no connection is worth keeping.
Task<Result<iam::ProviderHttpResponse>> fetch_from_provider(http::ClientOptions options,
                                                            runtime::World* world,
                                                            iam::ProviderHttpRequest question) {
    http::Request request;
    CO_TRY_ASSIGN(request.url, http::parse_url(question.url));
    request.headers = {{"Accept", "application/json, */*"}};
    if (!question.authorization.empty()) {
        request.headers.emplace_back("Authorization", std::move(question.authorization));
    } else if (question.form.empty()) {
        request.redirects = http::Redirects::kPublic;
    }
    if (!question.form.empty()) {
        request.method = "POST";
        request.body = std::move(question.form);
        request.headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
    }
    request.deadline = world->clock.now() + kProviderPatience;
    http::Client client(world, std::move(options));
    auto answer = co_await client.ask(std::move(request), kMaxProviderAnswer);
    if (!answer) co_return fail(std::move(answer).error(), question.url);
    co_return iam::ProviderHttpResponse{static_cast<int>(answer->head.status),
                                        std::move(answer->body)};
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
