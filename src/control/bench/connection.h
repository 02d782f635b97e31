// One keep-alive HTTP connection of the load generator (`hamster bench`). It signs and sends a
// request, reads the response with http::Connection, and checks its status, its length and
// optionally its content. A failure is reported in the outcome, and the next request reconnects.
// Use it on one event loop only.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/bytes.h"
#include "bench/content.h"
#include "bench/options.h"
#include "bench/request.h"
#include "http/connection.h"
#include "runtime/world.h"

namespace hamster::bench {

struct Outcome {
    unsigned status = 0;
    std::string error;        // empty: all is well; else the S3 code, the status, or what broke
    std::uint64_t bytes = 0;  // of object content, either way
    // Whether the server is throttling. The response to a HEAD has no S3 error code.
    [[nodiscard]] bool is_refusal() const {
        return status == 429 || error == "503" || error == "503 SlowDown";
    }
};

class Connection {
  public:
    // Everything must outlive the connection. `address`: ip:port.
    Connection(runtime::World* world, const Options* options, Signer* signer, std::string address);

    runtime::Task<Result<void>> connect();
    // Never fails: what went wrong is in the outcome, and the next call connects anew.
    runtime::Task<Outcome> exchange(const Request* request);
    // The body of the last reply, if it was kept: of listings and of errors.
    [[nodiscard]] const std::string& kept() const { return kept_; }
    void close() { http_.reset(); }

  private:
    runtime::Task<Result<void>> attempt(const Request* request, Outcome* outcome);
    // Returns false if the server has responded instead of asking for the body.
    runtime::Task<Result<bool>> send(const Request* request);
    Result<void> take(Content* expected, base::Bytes content, bool is_object, Outcome* outcome);

    runtime::World* world_;
    const Options* options_;
    Signer* signer_;
    std::string address_;
    std::unique_ptr<http::Connection> http_;  // null: not connected
    std::string head_;
    std::string kept_;
    bool answered_ = false;  // the reply to the request under way has begun
};

}  // namespace hamster::bench
