// The HTTP/1.1 client for all requests that Hamster makes to other services (docs/adr/0028). It
// handles TLS, proxies, redirects and the reuse of connections. It belongs to one event loop, which
// must outlive it. Requests may overlap: each has a connection of its own, and the caller limits
// their number.
//
// A response with any status code counts as success. The errors are:
// - kUnavailable: no connection could be made, so the server has received nothing.
// - kClosed, kTimeout: the server may have executed the request.
// - kCorrupt, kTooLarge: the response is malformed or too large.
// - kInvalid: the request is malformed.
// - kDenied: a redirect was not followed.
// - Whatever the request's BodySource returns.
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
    std::string address;  // if set, as unix:/path, all connections go there, whatever the URL says
    std::string ca_pem = {};  // instead of `ca_path`: the text of such a file
    AddressGuard guard = {};  // checks the addresses of servers, but not of proxies
    bool can_abort = false;   // whether Client::abort() may be called
};

// A complete response, with its body in memory.
struct Answer {
    Head head;
    std::string body;
};

class Client;

// A response whose body has yet to be read. The client must outlive it. Destroying it before the
// end of the body closes its connection.
class Response {
  public:
    [[nodiscard]] const Head& head() const { return head_; }
    // Returns the next piece of the body, valid until the next call, or an empty one at the end. Do
    // not call it again after an error.
    runtime::Task<Result<base::Bytes>> read();
    // Sets a deadline for the rest of the body, if it is earlier than that of the request.
    void finish_by(runtime::Time deadline) { deadline_ = std::min(deadline_, deadline); }

  private:
    friend class Client;
    Response(Client* client, const Request& request, std::unique_ptr<Connection> connection,
             bool is_sent);

    Client* client_;
    Origin origin_;
    runtime::Time deadline_;
    runtime::Micros step_timeout_;
    Head head_;
    std::unique_ptr<Connection> connection_;  // null at the end
    bool is_sent_;                            // the whole request was sent
};

class Client {
  public:
    Client(runtime::World* world, ClientOptions options)
        : world_(world), options_(std::move(options)) {}
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    // open() sends the request, and returns as soon as the head of the response has arrived. ask()
    // also reads the body.
    runtime::Task<Result<Response>> open(Request request);
    runtime::Task<Result<Answer>> ask(Request request, std::size_t max_body_bytes);
    // Makes all current and future requests fail: at once, or within two seconds if they are
    // connecting, or within five if no name server responds. Requires ClientOptions::can_abort.
    void abort();

  private:
    friend class Response;
    struct Kept {
        Origin origin;
        std::unique_ptr<Connection> connection;
        runtime::Time since;
    };

    // Sends the request and reads the head of its response. It follows no redirect.
    runtime::Task<Result<Response>> exchange(const Request* request);
    runtime::Task<Dialed> connect(Origin origin, std::optional<Proxy> proxy,
                                  runtime::Time deadline);
    AbortSignal* abort_signal() { return options_.can_abort ? &abort_signal_ : nullptr; }
    // Takes an idle connection to this origin out of kept_. Returns null if there is none.
    std::unique_ptr<Connection> take_kept(const Origin& origin);
    void keep(const Origin& origin, std::unique_ptr<Connection> connection);

    runtime::World* world_;
    ClientOptions options_;
    AbortSignal abort_signal_;
    std::deque<Kept> kept_;  // idle keep-alive connections, oldest first
};

}  // namespace hamster::http
