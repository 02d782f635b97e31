// Where OpenSSL writes the records of a connection. They go straight to the socket, or are
// collected, so that a whole slice takes one system call and not sixteen. Either way they leave in
// order, also those that a read causes. One loop.
#pragma once

#include <openssl/bio.h>

#include <cstddef>
#include <cstdint>

#include "base/bytes.h"
#include "runtime/real/socket.h"

namespace hamster::runtime::real {

class TlsOutbox {
  public:
    // Plain bytes between two calls of send(): a slice, and what goes before it.
    static constexpr std::size_t kPlainBytes = (256UL + 16) * 1024;
    // In the process. Each holds its memory for as long as its peer does not read.
    static constexpr std::size_t kMostCollecting = 64;

    explicit TlsOutbox(Connection* connection) : connection_(connection) {}
    TlsOutbox(const TlsOutbox&) = delete;
    TlsOutbox& operator=(const TlsOutbox&) = delete;
    ~TlsOutbox();

    // The caller owns it. It must not outlive this.
    BIO* make_bio();

    // Does nothing while too many others collect.
    void collect();
    [[nodiscard]] bool is_collecting() const { return records_.capacity() > 0; }
    // Waits until the socket has taken all that is collected.
    Task<Result<void>> send();
    // If something is not sent, all later writes fail.
    void stop_collecting();

    // Calls of send(2) by this thread that took bytes.
    static std::uint64_t sends();

  private:
    static int write_to(BIO* bio, const char* data, int size);
    ssize_t take(Bytes bytes);
    ssize_t send_now(Bytes bytes);

    Connection* connection_;
    base::Buffer records_;
    bool has_gap_ = false;
};

}  // namespace hamster::runtime::real
