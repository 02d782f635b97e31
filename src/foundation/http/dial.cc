#include "http/dial.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "http/connection.h"

namespace hamster::http {

using runtime::Task;

namespace {

// Linux repeats a lost SYN after one second.
constexpr runtime::Micros kTimePerAddress = std::chrono::seconds(2);

// IPv6 and IPv4 in turn, since one of them often fails as a whole. RFC 8305, section 4.
void alternate_families(std::vector<std::string>* addresses) {
    for (auto at = addresses->begin(); at != addresses->end();) {
        const bool is_v6 = (at++)->starts_with('[');
        const auto other = std::find_if(at, addresses->end(), [is_v6](const std::string& one) {
            return one.starts_with('[') != is_v6;
        });
        if (other != addresses->end()) std::rotate(at, other, other + 1);
    }
}

// Longer than three name servers need, one after the other.
constexpr runtime::Micros kBreakableLookup = std::chrono::seconds(5);

Task<Dialed> connect_to(runtime::World* world, std::string address, runtime::Time deadline,
                        AbortSignal* abort_signal) {
    while (abort_signal == nullptr || !abort_signal->is_tripped()) {
        const runtime::Time end = abort_signal == nullptr
                                      ? deadline
                                      : std::min(deadline, world->clock.now() + kTimePerAddress);
        auto connected = co_await world->network.connect(address, end);
        if (connected || connected.error().code != Code::kTimeout || end == deadline) {
            co_return connected;
        }
    }
    co_return fail(Code::kClosed, "the request was given up");
}

}  // namespace

AbortSignal::Watch AbortSignal::watch(runtime::Stream* stream) {
    std::erase_if(watches_, [](const Watch::weak_type& one) { return one.expired(); });
    auto watch = std::make_shared<Watch::element_type>(stream->closer());
    watches_.emplace_back(watch);
    if (is_tripped_) stream->close();
    return watch;
}

void AbortSignal::trip() {
    is_tripped_ = true;
    for (const Watch::weak_type& one : std::exchange(watches_, {})) {
        if (const Watch close = one.lock()) (*close)();
    }
}

Task<Dialed> connect_any(runtime::World* world, std::vector<std::string> addresses,
                         runtime::Time deadline, AbortSignal* abort_signal) {
    HAMSTER_ASSERT(!addresses.empty());
    alternate_families(&addresses);
    std::string reasons;
    for (std::size_t i = 0; i < addresses.size(); ++i) {
        const bool is_last = i + 1 == addresses.size();
        const runtime::Time end =
            is_last ? deadline : std::min(deadline, world->clock.now() + kTimePerAddress);
        auto connected = co_await connect_to(world, addresses[i], end, abort_signal);
        if (connected) co_return connected;
        const Error& error = connected.error();
        reasons += reasons.empty() ? "" : "; ";
        reasons += error.code == Code::kTimeout ? addresses[i] + " does not answer" : error.context;
        if (world->clock.now() >= deadline) break;
    }
    co_return fail(Code::kUnavailable, reasons);
}

Task<Dialed> dial(runtime::World* world, Origin origin, runtime::Time deadline,
                  AbortSignal* abort_signal, AddressGuard guard) {
    const runtime::Time found_by = abort_signal == nullptr
                                       ? deadline
                                       : std::min(deadline, world->clock.now() + kBreakableLookup);
    CO_TRY_ASSIGN(auto addresses,
                  co_await world->network.resolve(origin.host, origin.port, found_by));
    if (guard) {
        const Result<void> first = guard(addresses.front());
        std::erase_if(addresses, [&guard](const std::string& one) { return !guard(one); });
        if (addresses.empty()) co_return std::unexpected(first.error());
    }
    auto connected = co_await connect_any(world, std::move(addresses), deadline, abort_signal);
    co_return connected;
}

Task<Dialed> dial_through(runtime::World* world, Proxy proxy, Origin origin, runtime::Time deadline,
                          AbortSignal* abort_signal) {
    CO_TRY_ASSIGN(auto connected, co_await dial(world, proxy.origin, deadline, abort_signal));
    Connection connection(std::move(connected));
    if (abort_signal != nullptr) connection.keep_watch(abort_signal->watch(&connection.stream()));
    connection.stream().set_deadline(deadline);
    const std::string head = fmt::format(
        "CONNECT {0} HTTP/1.1\r\nHost: {0}\r\nUser-Agent: hamster\r\n{1}\r\n",
        origin.host_and_port(),
        proxy.authorization.empty() ? "" : "Proxy-Authorization: " + proxy.authorization + "\r\n");
    std::vector<base::Bytes> pieces{base::as_bytes(head)};
    CO_TRY(co_await connection.stream().write(std::move(pieces)));
    CO_TRY(co_await connection.read_head(false));
    const unsigned status = connection.head().status;
    if (status / 100 == 2) co_return std::move(connection).into_tunnel();
    co_return fail(
        Code::kUnavailable,
        fmt::format("it answers {}{}", status,
                    status == 407 ? ": check the name and the password in its URL" : ""));
}

}  // namespace hamster::http
