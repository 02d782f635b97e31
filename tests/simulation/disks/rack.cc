#include "disks/rack.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <memory>
#include <optional>

#include "base/assert.h"
#include "node/disks/lost_disks.h"
#include "plan.h"

namespace hamster::simulation::racks {

namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Micros kTick = milliseconds(10);
constexpr Micros kPatience = seconds(20);  // of a client
constexpr Micros kStopsWithin = seconds(60);
constexpr std::uint64_t kDiskBytes = 256ULL << 20;
constexpr std::int64_t kClockOffsetMs = 0;

Task<void> keep_reply(Task<S3Reply> task, std::shared_ptr<std::optional<S3Reply>> reply) {
    *reply = co_await std::move(task);
}

std::uint64_t applied_by(const Host& host) {
    return host.node() == nullptr ? 0 : host.node()->metadata().driver().applied().value;
}

}  // namespace

Rack::Rack(RackPlan its_plan, Seed seed, bool verbose)
    : plan(with_threads(std::move(its_plan), seed)),
      random(runtime::Prng::split(seed.number, "rack")),
      sim(seed.of_world()),
      verbose_(verbose) {
    for (const std::size_t disks : plan.disks) add_host(disks);
}

Host& Rack::add_host(std::size_t disks) {
    Host& host = hosts.emplace_back(&sim, hosts.size() + 1, plan.options);
    host.threads = plan.threads;
    while (host.bays.size() < disks) host.options.disks.paths.push_back(add_bay(host).path);
    if (plan.has_fast_dir) {
        host.options.disks.fast_dir = host.fast.emplace(host.new_disk(kDiskBytes, "/fast")).path;
    }
    return host;
}

void Rack::say(const std::string& text) const {
    if (verbose_ && !report.failed()) fmt::print(stderr, "[{:>10} us] {}\n", sim.now().us, text);
}

Bay& Rack::add_bay(Host& host, std::string path) {
    const std::uint64_t bytes = kDiskBytes * (plan.is_unequal ? pick(random, 1, 4) : 1);
    Bay& bay = host.bays.emplace_back(host.new_disk(bytes, std::move(path)));
    bay.volume->device().is_rotational = plan.is_unequal && chance(60);
    return bay;
}

void Rack::strike(Bay& bay, Ailment ailment) {
    const std::string_view name = kAilmentNames[std::to_underlying(ailment)];
    say(fmt::format("{} at {} is {}", bay.serial, bay.path, name));
    report.reached(fmt::format("disk.{}", name));
    bay.fall_ill(ailment);
}

Host* Rack::host_named(std::string_view name) {
    const auto host = std::ranges::find(hosts, name, &Host::name);
    return host != hosts.end() ? &*host : nullptr;
}

std::vector<Bay*> Rack::bays() {
    std::vector<Bay*> all;
    for (Host& host : hosts) {
        for (Bay& bay : host.bays) {
            if (bay.wish != Wish::kGone) all.push_back(&bay);
        }
    }
    return all;
}

std::vector<Host*> Rack::able() {
    std::vector<Host*> all;
    for (Host& host : hosts) {
        if (host.wants_up && !host.is_lost()) all.push_back(&host);
    }
    return all;
}

Host* Rack::best() {
    Host* found = nullptr;
    for (Host* host : able()) {
        if (applied_by(*host) > (found == nullptr ? 0 : applied_by(*found))) found = host;
    }
    return found;
}

// --- processes

void Rack::handle_end(Host& host, Result<void> end) {
    const bool was_command = host.process()->is_command;
    host.power_off();
    if (was_command) host.command_result = end;
    if (!was_command && !end) {
        host.obstacle = end.error().reason;
        ++host.failed_starts;
    }
    if (end) {
        if (was_command) report.reached("start.after-command");
        return;
    }
    host.last_error = end.error().context;
    const std::string account =
        fmt::format("{} {}: {}: {}", host.name(), was_command ? "cannot be recovered" : "has ended",
                    base::to_string(end.error().code), host.last_error);
    say(account);
    host.boot_at = sim.now() + seconds(1);
    if (is_beyond_promise) return report.reached("start.refused");
    const bool waits_to_join = host.bays.front().id.empty() && !host.bootstrap.token.empty() &&
                               end.error().code == Code::kUnavailable;
    if (!host.was_crippled && !waits_to_join) return report.violation("I26", account);
    host.needs_command = !was_command && node::has_too_few_disks(end.error());
}

void Rack::maintain(Host& host) {
    if (host.has_written_to_mount_point()) {
        report.violation("I27", host.name() + " has written to an empty mount point");
    }
    highest_applied = std::max(highest_applied, applied_by(host));
    if (host.lacks_majority()) host.was_crippled = true;
    const bool may_overrule = host.lacks_majority() && !host.is_lost() && !is_beyond_promise;
    if (const HostProcess* const process = host.process()) {
        if (process->end) return handle_end(host, *process->end);
        if (process->asks_for_command && may_overrule) {
            host.power_off();
            host.needs_command = true;
        }
        return;
    }
    if (!host.wants_up || sim.now() < host.boot_at || host.looks_new()) return;
    if (host.needs_command && may_overrule) {
        say(host.name() + " is told to do without its lost disks");
        return host.accept_lost_disks();
    }
    say(host.name() + " starts");
    host.serve();
}

void Rack::cut_power() {
    say("power cut");
    for (Host& host : hosts) {
        if (host.process() != nullptr) report.reached(host.node() ? "cut.serving" : "cut.opening");
        host.power_off();
        host.boot_at = sim.now();
    }
}

void Rack::cut_power(const Host& host, std::uint64_t within_ios) {
    for (Host& one : hosts) maintain(one);
    bool is_cut = false;
    if (host.process() != nullptr) {
        host.machine().crash_at_io(pick(random, 1, within_ios), [this, &is_cut] {
            is_cut = true;
            cut_power();
        });
    }
    if (!until([&is_cut] { return is_cut; }, seconds(3))) cut_power();
}

void Rack::stop(Host& host) {
    if (host.process() == nullptr || host.process()->is_command || host.is_lost()) {
        return host.power_off();
    }
    say(host.name() + " is asked to stop");
    host.process()->service->ask_to_stop();
    const bool wanted_up = std::exchange(host.wants_up, false);
    if (!until([&host] { return host.process() == nullptr; }, kStopsWithin)) {
        report.violation("I26", host.name() + " does not stop");
    }
    host.wants_up = wanted_up;
    report.reached("stop");
}

RunResult Rack::close() {
    for (Host& host : hosts) host.power_off();
    const bool quiet = sim.run_until([this] { return gate_.count() == 0; }, std::chrono::hours(1));
    HAMSTER_ASSERT(quiet, plan.seed, gate_.count());
    return {.trace_hash = sim.trace_hash(),
            .simulated_us = static_cast<std::uint64_t>(sim.now().us),
            .requests = requests,
            .violation = report.first(),
            .points = report.points()};
}

// --- time

bool Rack::until(const std::function<bool()>& done, Micros limit) {
    const runtime::Time end = sim.now() + limit;
    while (!report.failed() && !done() && sim.now() < end) {
        for (Host& host : hosts) maintain(host);
        const runtime::Time next = sim.now() + kTick;
        if (!sim.run_until(done, kTick) && sim.now() < next) sim.run_for(next - sim.now());
    }
    return !report.failed() && done();
}

std::string Rack::until_nothing_lacks(const std::function<std::string()>& lack, Micros limit) {
    const runtime::Time end = sim.now() + limit;
    std::string last;
    while (!report.failed()) {
        const std::string before = std::exchange(last, lack());
        if (last.empty() || sim.now() >= end) break;
        if (last != before) say("waiting: " + last);
        pass(milliseconds(500));
    }
    return last;
}

void Rack::pass(Micros time) {
    (void)until([] { return false; }, time);
}

void Rack::pass_a_moment(const Host& host) {
    if (chance(20)) return;
    if (chance(35)) return pass(milliseconds(random.below(4000)));
    const auto ios = [&host] { return host.process() == nullptr ? 0 : host.machine().io_count(); };
    const std::uint64_t enough = ios() + pick(random, 1, chance(50) ? 40 : 600);
    (void)until([&] { return ios() >= enough; }, seconds(3));
}

// --- requests

void Rack::spawn(Task<void> task) {
    runtime::spawn(sim.harness().executor, gate_, "client", std::move(task));
}

Task<S3Reply> Rack::call(std::string address, S3Request request) {
    S3Client client(&sim.harness(), std::move(address), &kClockOffsetMs);
    client.set_patience(kPatience);
    ++requests;
    auto reply = co_await client.call(std::move(request));
    co_return reply;
}

S3Reply Rack::await(Task<S3Reply> task) {
    const auto reply = std::make_shared<std::optional<S3Reply>>();
    spawn(keep_reply(std::move(task), reply));
    (void)until([&reply] { return reply->has_value(); }, std::chrono::hours(1));
    return std::move(*reply).value_or(S3Reply{});
}

Task<S3Reply> Rack::call_control(const Host* host, std::string route, std::string json) {
    S3Request request;
    request.method = route.substr(0, route.find(' '));
    request.bucket = route.substr(route.find('/') + 1);
    if (request.method == "POST") request.body = json.empty() ? "{}" : json;
    auto reply = co_await call(host->name() + host->options.control_address, std::move(request));
    if (!json.empty()) {
        say(fmt::format("{} {} at {}: {} {}", route, json, host->name(), reply.status,
                        reply.body.substr(0, reply.body.find('\n'))));
    }
    co_return reply;
}

Result<boost::json::value> Rack::ask_json(const Host& host, std::string_view route,
                                          const std::string& json) {
    const S3Reply reply = await(call_control(&host, std::string(route), json));
    if (!reply.ok()) {
        return fail(reply.status / 100 == 4 ? Code::kPrecondition : Code::kUnavailable,
                    fmt::format("{} at {}: {} {}", route, host.name(), reply.status, reply.body));
    }
    boost::system::error_code error;
    return boost::json::parse(reply.body, error);
}

void Rack::order(const Host& host, std::string_view route, const std::string& json) {
    spawn(keep_reply(call_control(&host, std::string(route), json),
                     std::make_shared<std::optional<S3Reply>>()));
}

}  // namespace hamster::simulation::racks
