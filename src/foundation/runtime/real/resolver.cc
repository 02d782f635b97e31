#include "runtime/real/resolver.h"

#include <ares.h>
#include <fmt/format.h>
#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <cstring>
#include <optional>

#include "runtime/real/os.h"

namespace hamster::runtime::real {

namespace {

// Until the next name server is asked. It leaves time for a third one.
constexpr int kNameServerPatienceMs = 1500;
// After quick answers, as for the domains of a search list, c-ares waits only 250 ms, and up to
// twice as long with each try. With its own three tries it would give up within 2 s.
constexpr int kNameServerTries = 8;
constexpr int kChosenOptions =
    ARES_OPT_FLAGS | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_STATE_CB;

// One lookup, with a channel of its own: so no answer is cached.
// Its sockets come and go; they are in an epoll set, and the loop waits for that.
class Lookup {
  public:
    Lookup(LoopExecutor loop, Fd set, std::uint16_t port)
        : sockets(loop, set.release()), port_(port) {}
    Lookup(const Lookup&) = delete;
    Lookup& operator=(const Lookup&) = delete;
    ~Lookup() {
        if (channel_ != nullptr) ares_destroy(channel_);
    }

    void start(const std::string& host) {
        static const int initialized = ares_library_init(ARES_LIB_INIT_ALL);
        ares_options options{};
        options.flags = 0;  // no EDNS, as with glibc: some name servers drop such questions
        options.timeout = kNameServerPatienceMs;
        options.tries = kNameServerTries;
        options.sock_state_cb = on_socket;
        options.sock_state_cb_data = this;
        const int opened = initialized != ARES_SUCCESS
                               ? initialized
                               : ares_init_options(&channel_, &options, kChosenOptions);
        if (opened != ARES_SUCCESS) {
            status = opened;
            return;
        }
        ares_addrinfo_hints hints{};
        hints.ai_family = AF_UNSPEC;
        hints.ai_socktype = SOCK_STREAM;
        ares_getaddrinfo(channel_, host.c_str(), nullptr, &hints, on_answer, this);
    }

    // Handles the sockets that are ready, and the questions whose time is over.
    void advance() {
        std::array<epoll_event, ARES_GETSOCK_MAXNUM> events{};
        const int count = ::epoll_wait(sockets.native_handle(), events.data(), events.size(), 0);
        for (int i = 0; i < count; ++i) {
            const epoll_event event = events[static_cast<std::size_t>(i)];
            const bool reads = (event.events & (EPOLLIN | EPOLLERR | EPOLLHUP)) != 0;
            const bool writes = (event.events & EPOLLOUT) != 0;
            ares_process_fd(channel_, reads ? event.data.fd : ARES_SOCKET_BAD,
                            writes ? event.data.fd : ARES_SOCKET_BAD);
        }
        ares_process_fd(channel_, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
    }

    asio::posix::basic_stream_descriptor<LoopExecutor> sockets;
    std::optional<int> status;  // of c-ares, once it has ended
    std::vector<std::string> addresses;

  private:
    static void on_socket(void* self, ares_socket_t socket, int reads, int writes) {
        const int set = static_cast<Lookup*>(self)->sockets.native_handle();
        epoll_event event{};
        event.events = (reads != 0 ? EPOLLIN : 0U) | (writes != 0 ? EPOLLOUT : 0U);
        event.data.fd = socket;
        ::epoll_ctl(set, EPOLL_CTL_DEL, socket, nullptr);
        // If this fails, the question times out.
        if (event.events != 0) ::epoll_ctl(set, EPOLL_CTL_ADD, socket, &event);
    }

    static void on_answer(void* self, int outcome, int /*timeouts*/, ares_addrinfo* found) {
        auto* const lookup = static_cast<Lookup*>(self);
        lookup->status = outcome;
        if (found == nullptr) return;
        for (const ares_addrinfo_node* at = found->nodes; at != nullptr; at = at->ai_next) {
            tcp::endpoint endpoint;
            std::memcpy(endpoint.data(), at->ai_addr,
                        std::min<std::size_t>(at->ai_addrlen, endpoint.capacity()));
            endpoint.port(lookup->port_);
            lookup->addresses.push_back(to_text(endpoint));
        }
        ares_freeaddrinfo(found);
    }

    std::uint16_t port_;
    ares_channel channel_ = nullptr;
};

}  // namespace

Task<Result<std::vector<std::string>>> resolve_host(LoopExecutor loop, std::string host,
                                                    std::uint16_t port, Time deadline) {
    using Addresses = std::vector<std::string>;
    ErrorCode not_address;
    const auto address = asio::ip::make_address(host, not_address);
    if (!not_address) co_return Addresses{to_text({address, port})};
    if (host == "localhost" || host.ends_with(".localhost")) {  // RFC 6761, section 6.3
        co_return Addresses{fmt::format("127.0.0.1:{}", port), fmt::format("[::1]:{}", port)};
    }
    Fd set(::epoll_create1(EPOLL_CLOEXEC));
    if (!set) co_return os_error(errno, "cannot resolve " + host);
    const auto lookup = std::make_shared<Lookup>(loop, std::move(set), port);
    lookup->start(host);
    asio::steady_timer timer(loop);
    while (!lookup->status && steady_now() < deadline) {
        timer.expires_after(kTick);
        timer.async_wait([lookup](ErrorCode error) {
            if (!error) lookup->sockets.cancel(error);
        });
        co_await lookup->sockets.async_wait(asio::posix::descriptor_base::wait_read, kAwait);
        timer.cancel();
        lookup->advance();
    }
    if (!lookup->addresses.empty()) co_return lookup->addresses;
    const int status = lookup->status.value_or(ARES_ETIMEOUT);
    co_return fail(Code::kNotFound,
                   fmt::format("cannot resolve {}: {}", host,
                               ares_strerror(status == ARES_SUCCESS ? ARES_ENODATA : status)));
}

}  // namespace hamster::runtime::real
