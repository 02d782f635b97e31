#include "disks/tenants.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "plan.h"

namespace hamster::simulation::racks {

namespace {

constexpr std::uint64_t kKeys = 14;
constexpr int kClients = 2;

S3Request request_for(std::string method, std::string key) {
    S3Request request;
    request.method = std::move(method);
    request.bucket = "data";
    request.key = std::move(key);
    return request;
}

std::string unquoted(std::string etag) {
    std::erase(etag, '"');
    return etag;
}

std::string failure_of(const std::string& what, const Host& host, const S3Reply& reply) {
    return fmt::format("{} at {}: {} {}", what, host.name(), reply.status,
                       host.node() ? xml_text(reply.body, "Message") : host.last_error);
}

}  // namespace

std::string Tenants::free_key() {
    while (true) {
        std::string key = fmt::format("k{}", rack_->random.below(kKeys));
        if (!busy_.contains(key)) return key;
    }
}

// Bodies are cut into shards above 128 KiB, and into all that a wide profile has above 512 KiB.
std::uint64_t Tenants::large_size() {
    return (rack_->chance(35) ? 512 : 128) * 1024ULL + pick(rack_->random, 1, 9000);
}

void Tenants::judge(const Host& host, const std::string& key, const std::string& etag) {
    Known& known = knowledge[key];
    if (known.holds == etag) return;
    const auto late = known.may_come.find(etag);
    if (late == known.may_come.end()) {
        return rack_->report.violation("I1", fmt::format("{} is '{}' at {}, and was '{}'", key,
                                                         etag, host.name(), known.holds));
    }
    known.may_come.erase(late);
    known.holds = etag;
}

Task<S3Reply> Tenants::change(const Host* host, S3Request request, std::string etag) {
    const std::string key = request.key;
    const std::size_t size = request.body.size();
    auto reply = co_await rack_->call(host->options.s3_address, std::move(request));
    if (reply.ok()) {
        knowledge[key].holds = etag;
    } else if (reply.sent) {
        knowledge[key].may_come.insert(etag);
    }
    if (reply.sent) {
        rack_->say(fmt::format("{} = '{}', {} bytes, at {}: {}", key, etag, size, host->name(),
                               reply.status));
    }
    rack_->report.reached(fmt::format("status.{}", reply.status));
    co_return reply;
}

Task<S3Reply> Tenants::put(const Host* host, std::string key, std::uint64_t size) {
    const Piece body{rack_->random.next(), size};
    S3Request request = request_for("PUT", std::move(key));
    request.body = bytes_of(body);
    std::string etag = plain_etag(body);
    bodies_[etag] = body;
    return change(host, std::move(request), std::move(etag));
}

Task<S3Reply> Tenants::get(const Host* host, std::string key) {
    auto reply = co_await rack_->call(host->options.s3_address, request_for("GET", key));
    if (reply.status == 404) judge(*host, key, "");
    if (reply.ok()) {
        const std::string etag = unquoted(reply.header("etag"));
        judge(*host, key, etag);
        if (reply.body != bytes_of(bodies_[etag])) {
            rack_->report.violation("I5", key + " has other bytes at " + host->name());
        }
    }
    co_return reply;
}

Task<void> Tenants::work() {
    while (!are_stopped_ && !rack_->report.failed()) {
        co_await rack_->sim.harness().clock.sleep(Micros(rack_->random.below(80'000)));
        std::vector<const Host*> serving;
        for (const Host& host : rack_->hosts) {
            if (host.node() != nullptr) serving.push_back(&host);
        }
        if (are_stopped_ || serving.empty() || (--quick_left_ < 0 && rack_->chance(96))) continue;
        const Host* const host = rack_->any_of(serving);
        const std::string key = free_key();
        busy_.insert(key);
        if (rack_->chance(25)) {
            (void)co_await get(host, key);
        } else if (rack_->chance(12)) {
            (void)co_await change(host, request_for("DELETE", key), "");
        } else {
            const auto size = rack_->chance(12) ? large_size() : pick(rack_->random, 16, 3000);
            (void)co_await put(host, key, size);
        }
        busy_.erase(key);
    }
    --working_;
}

void Tenants::start() {
    are_stopped_ = false;
    quick_left_ = 12;
    for (; working_ < kClients; ++working_) rack_->spawn(work());
}

void Tenants::stop() {
    are_stopped_ = true;
    (void)rack_->until([this] { return working_ == 0; }, std::chrono::hours(1));
}

std::string Tenants::list(const Host& host) {
    stop();
    const std::uint64_t applied = rack_->highest_applied;
    const S3Reply reply =
        rack_->await(rack_->call(host.options.s3_address, request_for("GET", "")));
    if (!reply.ok() && reply.status != 404) return failure_of("a listing", host, reply);
    std::map<std::string, std::string> listed;
    for (const auto& [key, known] : knowledge) listed[key] = "";
    for (const std::string& entry : xml_elements(reply.body, "Contents")) {
        listed[xml_text(entry, "Key")] = unquoted(xml_text(entry, "ETag"));
    }
    for (const auto& [key, etag] : listed) judge(host, key, etag);
    if (host.node() != nullptr && host.node()->metadata().driver().applied().value < applied) {
        rack_->report.violation("I26", fmt::format("{} serves without entry {}, which was applied",
                                                   host.name(), applied));
    }
    return {};
}

std::string Tenants::read_all(const Host& host) {
    if (std::string failed = list(host); !failed.empty()) return failed;
    for (const auto& [key, known] : knowledge) {
        if (known.holds.empty()) continue;
        const S3Reply reply = rack_->await(get(&host, key));
        if (!reply.ok() && reply.status != 404) return failure_of("GET " + key, host, reply);
    }
    return {};
}

std::string Tenants::write_some(const Host& host, bool with_bodies) {
    stop();
    if (!with_bodies) {
        const auto held = std::ranges::find_if(
            knowledge, [](const auto& key) { return !key.second.holds.empty(); });
        const std::string key = held == knowledge.end() ? free_key() : held->first;
        const S3Reply reply = rack_->await(change(&host, request_for("DELETE", key), ""));
        return reply.ok() ? "" : failure_of("DELETE " + key, host, reply);
    }
    for (const std::uint64_t size : {pick(rack_->random, 16, 3000), large_size()}) {
        const S3Reply reply = rack_->await(put(&host, free_key(), size));
        if (!reply.ok()) return failure_of(fmt::format("a PUT of {} bytes", size), host, reply);
    }
    return {};
}

}  // namespace hamster::simulation::racks
