#include "cli/bench_options.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "runtime/real/cgroup.h"

namespace hamster::cli {

namespace {

constexpr std::size_t kMaxClients = 20'000;     // connections that one address pair can carry
constexpr std::uint64_t kMaxRate = 10'000'000;  // requests in a second
constexpr std::uint64_t kMaxObjects = 1'000'000'000;
constexpr std::uint64_t kPrepareBytes = 1ULL << 30;  // of objects made unless told otherwise

Result<std::uint64_t> bounded_number(const Args& args, std::string_view flag, std::uint64_t least,
                                     std::uint64_t most) {
    const std::string text = args.at(flag);
    const auto number = base::parse_u64(text);
    if (!number || *number < least || *number > most) {
        return fail(Code::kInvalid, fmt::format("-{} takes a number from {} to {}, not `{}`", flag,
                                                least, most, text));
    }
    return *number;
}

std::string first_variable(const Terminal& terminal, const char* own, const char* shared) {
    for (const char* name : {own, shared}) {
        const char* value = terminal.env(name);
        if (value != nullptr && *value != '\0') return value;
    }
    return {};
}

Result<void> read_bench_keys(const Args& args, const Terminal& terminal, bench::Options* options) {
    options->access_key_id =
        args.value("access-key")
            .value_or(first_variable(terminal, "HAMSTER_ACCESS_KEY_ID", "AWS_ACCESS_KEY_ID"));
    options->secret = args.value("secret-key")
                          .value_or(first_variable(terminal, "HAMSTER_SECRET_ACCESS_KEY",
                                                   "AWS_SECRET_ACCESS_KEY"));
    if (options->access_key_id.empty() != options->secret.empty()) {
        return fail(Code::kInvalid, "an access key and its secret belong together");
    }
    if (options->access_key_id.empty() && options->path.empty()) {
        return fail(Code::kInvalid,
                    "no credentials: export HAMSTER_ACCESS_KEY_ID and HAMSTER_SECRET_ACCESS_KEY "
                    "(or the AWS_ ones), or say -access-key and -secret-key");
    }
    return {};
}

std::uint64_t default_objects(const bench::Options& options) {
    if (options.mode == bench::Mode::kPut) return 0;
    if (options.mode == bench::Mode::kList || options.mode == bench::Mode::kDelete) return 10'000;
    const std::uint64_t fitting = kPrepareBytes / std::max<std::uint64_t>(options.size, 1);
    return std::clamp<std::uint64_t>(fitting, 1, 1000);
}

Result<void> read_load(const Args& args, bench::Options* options) {
    TRY_ASSIGN(options->size, bench::parse_size(args.at("size")));
    TRY_ASSIGN(options->clients, bounded_number(args, "clients", 1, kMaxClients));
    TRY_ASSIGN(options->duration, bench::parse_duration(args.at("duration")));
    TRY_ASSIGN(options->page, bounded_number(args, "page", 1, 1000));
    if (args.was_given("warm-up")) {
        TRY_ASSIGN(options->warm_up, bench::parse_duration(args.at("warm-up")));
    }
    if (args.was_given("rate")) {
        TRY_ASSIGN(options->rate, bounded_number(args, "rate", 1, kMaxRate));
    }
    options->objects = default_objects(*options);
    if (args.was_given("objects")) {
        TRY_ASSIGN(options->objects, bounded_number(args, "objects", 1, kMaxObjects));
    }
    if (args.was_given("requests")) {
        TRY_ASSIGN(options->requests, bounded_number(args, "requests", 1, UINT64_MAX));
    } else if (options->mode == bench::Mode::kDelete) {
        options->requests = options->objects;
    }
    const std::size_t cores = runtime::real::usable_cores();
    options->threads = std::min(cores, options->clients);
    if (args.was_given("threads")) {
        TRY_ASSIGN(options->threads, bounded_number(args, "threads", 1, 1024));
    }
    if (args.was_given("server-pid")) {
        TRY_ASSIGN(const std::uint64_t pid, bounded_number(args, "server-pid", 1, INT32_MAX));
        options->server_pid = static_cast<int>(pid);
    }
    return {};
}

Result<void> check_bench_options(const bench::Options& options) {
    if (!options.path.empty() && options.mode != bench::Mode::kGet) {
        return fail(Code::kInvalid, "-path belongs to `hamster bench get`");
    }
    if (!options.path.empty() && (!options.path.starts_with('/') || options.verify)) {
        return fail(Code::kInvalid, "-path starts with / and knows nothing to -verify");
    }
    if (options.mode == bench::Mode::kDelete && *options.requests > options.objects) {
        return fail(Code::kInvalid, "there are fewer -objects than -requests to delete them");
    }
    if (options.warm_up.count() > 0 && options.requests) {
        return fail(Code::kInvalid,
                    "-warm-up comes before a -duration, not before a number of requests");
    }
    if (options.reuse && options.mode == bench::Mode::kPut) {
        return fail(Code::kInvalid, "-reuse means objects to read; put makes its own");
    }
    return {};
}

}  // namespace

Result<bench::Options> bench_options(const Args& args, const Terminal& terminal) {
    bench::Options options;
    TRY_ASSIGN(options.mode, bench::parse_mode(base::lower_case(args.operands()[0])));
    TRY_ASSIGN(options.endpoint, bench::parse_endpoint(args.at("endpoint")));
    options.path = args.value("path").value_or("");
    options.region = args.at("region");
    options.bucket = args.at("bucket");
    options.prefix = args.at("prefix");
    TRY(read_bench_keys(args, terminal, &options));
    TRY(read_load(args, &options));
    options.reuse = args.is_on("reuse");
    options.keep = options.reuse || args.is_on("keep");
    options.verify = args.is_on("verify");
    options.unsigned_payload = args.is_on("unsigned-payload");
    options.expects_continue = args.is_on("expect-continue");
    options.backs_off = !args.is_on("no-backoff");
    options.insecure = args.is_on("insecure");
    options.json = args.is_on("json");
    TRY(check_bench_options(options));
    return options;
}

}  // namespace hamster::cli
