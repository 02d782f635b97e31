#include "cli/remote/endpoint.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/config/sources.h"
#include "runtime/real/network.h"
#include "s3/auth/sigv4.h"

namespace hamster::cli {

namespace {

// A value of the command line or the environment, and the flag or variable that it came from.
struct EndpointSetting {
    std::string value;  // empty: not set
    std::string source;
};

EndpointSetting setting_in_variable(const Terminal& terminal, const std::string& name) {
    const char* const value = terminal.env(name.c_str());
    return {value == nullptr ? "" : value, name};
}

EndpointSetting setting_in(const Args& args, std::string_view flag, const Terminal& terminal,
                           const std::string& variable) {
    if (!args.was_given(flag)) return setting_in_variable(terminal, variable);
    return {args.at(flag), fmt::format("-{}", flag)};
}

// From NAME, or from the file that NAME_FILE names.
Result<EndpointSetting> key_in_variable(const Terminal& terminal, const std::string& name) {
    const Sources variables(terminal.env);
    if (!name.starts_with("HAMSTER_") || !variables.in_variable(name + "_FILE")) {
        return setting_in_variable(terminal, name);
    }
    TRY_ASSIGN(const auto found, variables.read_secret(name));
    return EndpointSetting{found->value, found->source()};
}

Result<EnvironmentKeys> keys_in(const Terminal& terminal) {
    for (const std::string prefix : {"HAMSTER", "AWS"}) {
        TRY_ASSIGN(const EndpointSetting id, key_in_variable(terminal, prefix + "_ACCESS_KEY_ID"));
        TRY_ASSIGN(const EndpointSetting secret,
                   key_in_variable(terminal, prefix + "_SECRET_ACCESS_KEY"));
        TRY_ASSIGN(const EndpointSetting token,
                   key_in_variable(terminal, prefix + "_SESSION_TOKEN"));
        if (id.value.empty() && secret.value.empty()) continue;
        if (id.value.empty() || secret.value.empty()) {
            return fail(Code::kInvalid,
                        fmt::format("{} is set, but {} is not: export both, or neither",
                                    (id.value.empty() ? secret : id).source,
                                    (id.value.empty() ? id : secret).source));
        }
        for (const EndpointSetting* one : {&id, &secret, &token}) {
            if (one->value.find_first_of("\r\n") == std::string::npos) continue;
            return fail(Code::kInvalid, one->source + " has a line break: export it without");
        }
        return EnvironmentKeys{prefix, id.value, secret.value, token.value};
    }
    return fail(Code::kInvalid,
                "a node at an endpoint needs a key pair: export HAMSTER_ACCESS_KEY_ID and "
                "HAMSTER_SECRET_ACCESS_KEY (or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY)");
}

Result<Endpoint> endpoint_at(const EndpointSetting& setting) {
    auto url = http::parse_url(setting.value);
    if (url && url->target.contains('?')) url = fail(Code::kInvalid, "the URL has a query");
    if (!url) {
        return fail(Code::kInvalid, fmt::format("{}: {}. Give the address of the console, such as "
                                                "https://n1.example.com:9443",
                                                setting.source, url.error().context));
    }
    std::string path = std::move(url->target);
    while (path.ends_with('/')) path.pop_back();
    constexpr std::string_view kAsInCurl = "/api/v1";
    if (path.ends_with(kAsInCurl)) path.resize(path.size() - kAsInCurl.size());
    return Endpoint{.origin = std::move(url->origin), .sub_path = std::move(path)};
}

bool has_secret_field(const admin::Type& type) {
    if (type.element != nullptr) return has_secret_field(*type.element);
    return type.kind == admin::Type::Kind::kMessage &&
           std::ranges::any_of(type.fields(), [](const admin::Field& field) {
               return (field.rules & admin::kSecret) != 0 || has_secret_field(*field.type);
           });
}

}  // namespace

Result<std::shared_ptr<const Endpoint>> endpoint_in(const Args& args, const Terminal& terminal) {
    if (args.was_given("data-dir")) {
        if (args.was_given("endpoint")) {
            return fail(Code::kInvalid,
                        "-data-dir and -endpoint both name a node: say -data-dir on the node's "
                        "machine, or -endpoint from anywhere");
        }
        if (args.was_given("endpoint-ca")) {
            return fail(Code::kInvalid, "-endpoint-ca goes with -endpoint, not with -data-dir");
        }
        return nullptr;
    }
    const EndpointSetting url = setting_in(args, "endpoint", terminal, "HAMSTER_ENDPOINT");
    if (url.value.empty()) {
        return fail(Code::kInvalid,
                    "-data-dir is missing: say -data-dir DIR on the node's machine, or -endpoint "
                    "URL from anywhere");
    }
    TRY_ASSIGN(Endpoint endpoint, endpoint_at(url));
    const EndpointSetting ca = setting_in(args, "endpoint-ca", terminal, "HAMSTER_ENDPOINT_CA");
    if (!endpoint.origin.tls && args.was_given("endpoint-ca")) {
        return fail(Code::kInvalid, "-endpoint-ca is for https://, and the endpoint is http://");
    }
    if (endpoint.origin.tls && !ca.value.empty()) {
        const auto usable = runtime::real::check_ca_file(ca.value);
        if (!usable) return fail(usable.error(), ca.source);
        endpoint.client.ca_path = ca.value;
    }
    endpoint.client.proxies = http::Proxies::from(terminal.env);
    TRY(endpoint.client.proxies.choose(endpoint.origin));
    TRY_ASSIGN(endpoint.keys, keys_in(terminal));
    endpoint.warnings = &terminal.err;
    return std::make_shared<const Endpoint>(std::move(endpoint));
}

http::Request signed_request(const Endpoint& endpoint, const admin::Operation& operation,
                             std::string body, std::uint64_t unix_ms) {
    // As the node sees it: a proxy takes the sub-path away.
    s3::RequestHead head;
    head.method = operation.method;
    head.raw_path = fmt::format("/api{}", operation.path);
    head.headers.push_back({"host", endpoint.origin.host_header()});
    if (!endpoint.keys.session_token.empty()) {
        head.headers.push_back({"x-amz-security-token", endpoint.keys.session_token});
    }
    s3::sign_request(head,
                     {.access_key_id = endpoint.keys.access_key_id,
                      .secret = endpoint.keys.secret,
                      .service = "admin"},
                     unix_ms, s3::sha256_hex(body));
    http::Request request;
    request.method = operation.method;
    request.url = {endpoint.origin, endpoint.sub_path + head.raw_path};
    if (!body.empty()) request.headers.emplace_back("content-type", "application/json");
    for (s3::Header& header : head.headers) {
        if (header.name == "host") continue;
        request.headers.emplace_back(std::move(header.name), std::move(header.value));
    }
    request.body = std::move(body);
    return request;
}

bool exposes_secret(const Endpoint& endpoint, const admin::Operation& operation) {
    return !endpoint.origin.tls && !endpoint.origin.is_loopback() &&
           (has_secret_field(*operation.request) || has_secret_field(*operation.answer));
}

}  // namespace hamster::cli
