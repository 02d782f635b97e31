// The PKI with which the nodes of a cluster authenticate each other: Ed25519 keys, the cluster's
// own certificate authority (CA), and the X.509 certificates that it issues to nodes. The profile
// is described in docs/formats/certificates.md. No I/O: the caller supplies the time and the
// randomness. Usable on any thread.
//
// To get a certificate, a node creates a SigningKey and a SigningRequest, and sends only the
// request. A holder of the CA key decides which node it is, and issues the certificate. From then
// on, identity_of() alone authenticates the certificate on every connection.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/result.h"
#include "crypto/key.h"
#include "crypto/random.h"

namespace hamster::crypto {

using base::Bytes;
using base::ClusterId;
using base::NodeId;

// Longest certificate or request that is read, in bytes of DER. Ours have under 600.
inline constexpr std::size_t kMaxCertificate = 4096;
// Longest PEM text that is read, in bytes: base 64, its lines and room for white space.
inline constexpr std::size_t kMaxPem = 4 * kMaxCertificate;
// Certificates are backdated by this much for older releases, which reject one that is not yet
// valid.
inline constexpr std::uint64_t kBackdatedMs = 24ULL * 3600 * 1000;
// 100 years, for tools that require an expiry. identity_of() never checks the CA's validity period.
inline constexpr std::uint64_t kCaLifeMs = 36524ULL * 24 * 3600 * 1000;
// 10 years. A node loses access by being removed from the members, not by expiry.
inline constexpr std::uint64_t kNodeLifeMs = 3652ULL * 24 * 3600 * 1000;

// SHA-256 over the DER of a certificate.
struct Fingerprint {
    std::array<std::byte, 32> raw{};
    auto operator<=>(const Fingerprint&) const = default;
    static std::optional<Fingerprint> from_bytes(Bytes bytes);  // exactly 32 bytes, else nullopt
    [[nodiscard]] std::string hex() const { return base::hex_encode(raw); }
};

// An Ed25519 private key (RFC 8032): any 32 random bytes are one.
class SigningKey {
  public:
    explicit SigningKey(const Key256& seed) : seed_(seed) {}
    static SigningKey generate(KeySource* random) { return SigningKey(random->key()); }
    // Parse an unencrypted PKCS#8 key (RFC 8410). They fail with kInvalid for anything else.
    static Result<SigningKey> from_der(Bytes der);
    static Result<SigningKey> from_pem(std::string_view pem);
    // The results are secret: store them in a file of mode 0600, or encrypt them.
    [[nodiscard]] std::string der() const;
    [[nodiscard]] std::string pem() const;
    [[nodiscard]] const Key256& seed() const { return seed_; }
    [[nodiscard]] std::string public_key() const;  // 32 bytes

  private:
    Key256 seed_;
};

// A well-formed X.509 certificate. Nothing in it has been verified.
class Certificate {
  public:
    // Fail with kInvalid unless the input is exactly one certificate in canonical DER.
    static Result<Certificate> from_der(Bytes der);
    static Result<Certificate> from_pem(std::string_view pem);
    [[nodiscard]] const std::string& der() const { return der_; }
    [[nodiscard]] std::string pem() const;
    [[nodiscard]] Fingerprint fingerprint() const;
    // Whether it certifies the public half of `key`.
    [[nodiscard]] bool is_of(const SigningKey& key) const;
    bool operator==(const Certificate&) const = default;

  private:
    explicit Certificate(std::string der) : der_(std::move(der)) {}
    std::string der_;
};

// A PKCS#10 certificate signing request (RFC 2986): a public key, signed with its private key. It
// requests no name; everything in it but the key is ignored.
class SigningRequest {
  public:
    static SigningRequest make(const SigningKey& key);
    // Fail with kInvalid unless the input is exactly one request in canonical DER. Its signature is
    // checked by Issuer::issue().
    static Result<SigningRequest> from_der(Bytes der);
    static Result<SigningRequest> from_pem(std::string_view pem);
    [[nodiscard]] const std::string& der() const { return der_; }
    [[nodiscard]] std::string pem() const;
    // Returns 32 bytes, or none if the key is not Ed25519. The signature is not checked here.
    [[nodiscard]] std::string public_key() const;

  private:
    explicit SigningRequest(std::string der) : der_(std::move(der)) {}
    std::string der_;
};

// The certificate of a cluster's CA, validated to have the form of one.
class ClusterCa {
  public:
    // Fails with kInvalid unless the certificate is self-signed with Ed25519, is a CA of path
    // length 0, and has a cluster as its subject. To know that it is the expected CA, compare its
    // fingerprint.
    static Result<ClusterCa> from(Certificate certificate);
    [[nodiscard]] const Certificate& certificate() const { return certificate_; }
    [[nodiscard]] const ClusterId& cluster() const { return cluster_; }

  private:
    ClusterCa(Certificate certificate, ClusterId cluster)
        : certificate_(std::move(certificate)), cluster_(cluster) {}
    Certificate certificate_;
    ClusterId cluster_;
};

// A CA together with its private key: whoever holds it decides who is a node of the cluster.
class Issuer {
  public:
    // Creates a new CA. `cluster` must not be zero.
    static Issuer found(KeySource* random, ClusterId cluster, std::uint64_t now_ms);
    // Fails with kInvalid if the key is not the one that the CA's certificate certifies.
    static Result<Issuer> from(ClusterCa ca, SigningKey key);
    [[nodiscard]] const ClusterCa& ca() const { return ca_; }
    [[nodiscard]] const SigningKey& key() const { return key_; }

    // Issues a certificate that binds the key of `request` to `node`, which must not be zero. Fails
    // with kInvalid if the request is not for an Ed25519 key, or is not signed with it.
    [[nodiscard]] Result<Certificate> issue(KeySource* random, const SigningRequest& request,
                                            NodeId node, std::uint64_t now_ms) const;

  private:
    Issuer(ClusterCa ca, SigningKey key) : ca_(std::move(ca)), key_(std::move(key)) {}
    ClusterCa ca_;
    SigningKey key_;
};

struct Identity {
    ClusterId cluster;
    NodeId node;
    auto operator<=>(const Identity&) const = default;
};

// The identity and the validity period from a certificate whose issuer has been verified. They
// never change, so they can be cached.
class VerifiedCertificate {
  public:
    VerifiedCertificate(Identity identity, std::int64_t first, std::int64_t last)
        : identity_(identity), first_(first), last_(last) {}
    // Returns the identity, or kDenied if the certificate has expired. The start of the validity
    // period is not checked: a node that was offline knows only the time of its last log entry, and
    // can learn a later one only from nodes that have newer certificates.
    [[nodiscard]] Result<Identity> at(std::uint64_t now_ms) const;
    // The validity period, both bounds included. A time before 1970 counts as 1970.
    [[nodiscard]] std::uint64_t first_ms() const { return to_ms(first_); }
    [[nodiscard]] std::uint64_t last_ms() const { return to_ms(last_); }

  private:
    static std::uint64_t to_ms(std::int64_t second) {
        return second < 0 ? 0 : static_cast<std::uint64_t>(second) * 1000;
    }
    Identity identity_;
    std::int64_t first_;  // seconds since 1970, both included
    std::int64_t last_;
};
// Like identity_of(), but does not check the expiry.
Result<VerifiedCertificate> verify_issued_by(const ClusterCa& ca, const Certificate& certificate);

// Returns the expiry of the CA's own certificate in ms since 1970, or 0 if it is malformed or
// earlier.
std::uint64_t end_ms_of(const ClusterCa& ca);

// Returns the node that the certificate identifies, if `ca` issued it as a node certificate and it
// has not expired at `now_ms`. Otherwise fails with kDenied and the reason. This does not prove
// that the sender holds the key; the TLS handshake does. The caller must also check that the node
// is still a member.
Result<Identity> identity_of(const Certificate& certificate, const ClusterCa& ca,
                             std::uint64_t now_ms);

}  // namespace hamster::crypto
