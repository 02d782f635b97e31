// The HTTP client for all that Hamster asks of other services; docs/adr/0028 says why it is as it
// is. One loop, which outlives it. Requests may overlap: each has a connection of its own, and the
// caller bounds their number.
//
// Any status is an answer. The errors: kUnavailable, no connection came about, so that server has
// got nothing. kClosed and kTimeout, it may have acted. kCorrupt and kTooLarge, of its answer.
// kInvalid, of the request. kDenied, a redirect was not followed. And those of a BodySource.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <memory>
#include <string>

#include "http/connection.h"
#include "http/dial.h"
#include "http/request.h"

namespace hamster::http {

struct ClientOptions {
    std::string ca_path;  // a PEM file; empty: the CAs of the system
    Proxies proxies;
    std::string address;      // as unix:/path: connections go there, whatever a URL says
    std::string ca_pem = {};  // instead of `ca_path`: the text of such a file
    AddressGuard guard = {};  // for the addresses of a server, not for those of a proxy
    bool can_abort = false;
};

struct Answer {
    Head head;
    std::string body;
};

class Client;

// An answer whose body is still to come. The client outlives it. To drop it early closes its
// connection.
class Response {
  public:
    [[nodiscard]] const Head& head() const { return head_; }
    // The next piece, valid until the next call; empty at the end. Not again after an error.
    runtime::Task<Result<base::Bytes>> read();
    // For the rest of the body, if that is earlier than the deadline of the request.
    void finish_by(runtime::Time deadline) { deadline_ = std::min(deadline_, deadline); }

  private:
    friend class Client;
    Response(Client* client, const Request& request, std::unique_ptr<Connection> connection,
             bool is_sent);

    Client* client_;
    Origin origin_;
    runtime::Time deadline_;
    runtime::Micros patience_;
    Head head_;
    std::unique_ptr<Connection> connection_;  // null at the end
    bool is_sent_;                            // all of the request
};

class Client {
  public:
    Client(runtime::World* world, ClientOptions options)
        : world_(world), options_(std::move(options)) {}
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    // Returns with the head of the answer.
    runtime::Task<Result<Response>> open(Request request);
    runtime::Task<Result<Answer>> ask(Request request, std::size_t max_body_bytes);
    // Needs ClientOptions::can_abort. All its requests fail, also later ones: at once, or within
    // two seconds while they connect, or within five while no name server answers.
    void abort();

  private:
    friend class Response;
    struct Kept {
        Origin origin;
        std::unique_ptr<Connection> connection;
        runtime::Time since;
    };

    // Follows no redirect.
    runtime::Task<Result<Response>> exchange(const Request* request);
    runtime::Task<Dialed> connect(Origin origin, std::optional<Proxy> proxy,
                                  runtime::Time deadline);
    Breaker* breaker() { return options_.can_abort ? &breaker_ : nullptr; }
    // Null: there is none.
    std::unique_ptr<Connection> take_kept(const Origin& origin);
    void keep(const Origin& origin, std::unique_ptr<Connection> connection);

    runtime::World* world_;
    ClientOptions options_;
    Breaker breaker_;
    std::deque<Kept> kept_;  // the oldest first
};

}  // namespace hamster::http
