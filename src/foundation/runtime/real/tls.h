// TLS streams over non-blocking sockets, with OpenSSL. OpenSSL reads from the descriptor itself and
// writes through a `TlsWriteBuffer`; the event loop only waits for readiness. The handshake happens
// inside the first read or write, or in handshake().
//
// The contexts are created in tls_context.cc (for serving clients and for calling other servers)
// and in node_tls.cc (for connections between nodes).
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "runtime/real/socket.h"
#include "runtime/world.h"

namespace hamster::runtime::real {

struct FreeSsl {
    void operator()(SSL* ssl) const { SSL_free(ssl); }
    void operator()(SSL_CTX* context) const { SSL_CTX_free(context); }
};
using SslPtr = std::unique_ptr<SSL, FreeSsl>;
using SslContextPtr = std::unique_ptr<SSL_CTX, FreeSsl>;

// A record's largest payload: small pieces are gathered up to it.
inline constexpr std::size_t kTlsRecord = 16 * 1024;

// Returns the oldest error in this thread's OpenSSL error queue, as readable text.
std::string tls_error();
// Creates a context with the settings that all contexts share.
Result<SslContextPtr> make_tls_context(const SSL_METHOD* method);

// The certificate of a listening side. Any thread.
class RealTlsServer final : public TlsServer {
  public:
    static Result<std::unique_ptr<TlsServer>> load(std::string cert_path, std::string key_path);
    Result<void> reload() override;
    [[nodiscard]] std::uint64_t ends_ms() override;
    // For one new connection; it keeps the certificate of this moment for its whole life.
    SslPtr accept();

  private:
    RealTlsServer(std::string cert_path, std::string key_path)
        : cert_path_(std::move(cert_path)), key_path_(std::move(key_path)) {}

    const std::string cert_path_;
    const std::string key_path_;
    std::mutex mutex_;
    SslContextPtr context_;  // guarded by mutex_
};

// Creates a client context, which can be reused for all connections with the same trusted CAs. The
// parameters are those of `TlsTarget`.
Result<SslContextPtr> make_client_context(bool verify, const std::string& ca_path,
                                          const std::string& ca_pem = {});
// For one connection to `server_name` (a DNS name or an address).
Result<SslPtr> make_client(SSL_CTX* context, const std::string& server_name, bool verify);

// Contexts for connections between nodes: TLS 1.3, Ed25519, no session resumption. They do not
// verify the peer's certificates; the user of the stream must. They fail with kInvalid if `tls` is
// malformed. A context keeps its own copy of the credentials.
Result<SslContextPtr> make_node_server_context(const NodeTls& tls);
Result<SslContextPtr> make_node_client_context(const NodeTls& tls);
// Create the TLS state of one accepted, or one outgoing, connection between nodes.
SslPtr accept_node(SSL_CTX* context);
SslPtr call_node(SSL_CTX* context);
// Returns the peer's certificate chain in DER, leaf first.
std::vector<std::string> peer_certificates(const SSL* ssl);

std::unique_ptr<Stream> make_tls_stream(ConnectionPtr connection, SslPtr ssl);
// Completes the client's handshake, so that a rejected certificate fails here and not in the first
// read or write.
Task<Result<std::unique_ptr<Stream>>> handshake(ConnectionPtr connection, SslPtr ssl);

}  // namespace hamster::runtime::real
