// OpenSSL helpers for the source files that implement certificate.h: owning pointers, strict
// parsing of DER, and the subject names of Hamster's certificates. Private to those files, so that
// certificate.h needs no OpenSSL header.
#pragma once

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <string_view>

#include "crypto/certificate.h"

namespace hamster::crypto {

// In a subject name, the organization (O) is one of these two, and the common name (CN) is the id
// of the cluster or node in hex.
inline constexpr std::string_view kCaOrganization = "Hamster cluster";
inline constexpr std::string_view kNodeOrganization = "Hamster node";
inline constexpr std::string_view kUriScheme = "hamster://";

struct FreeX509 {
    void operator()(X509* certificate) const { X509_free(certificate); }
    void operator()(X509_REQ* request) const { X509_REQ_free(request); }
    void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
};
using X509Ptr = std::unique_ptr<X509, FreeX509>;
using RequestPtr = std::unique_ptr<X509_REQ, FreeX509>;
using KeyPtr = std::unique_ptr<EVP_PKEY, FreeX509>;

// Removes the errors that OpenSSL queues on this thread during the object's lifetime. A leftover
// error would be attributed to whichever TLS connection runs next.
class OpenSslErrorScope {
  public:
    OpenSslErrorScope() { ERR_set_mark(); }
    ~OpenSslErrorScope() { ERR_pop_to_mark(); }
    OpenSslErrorScope(const OpenSslErrorScope&) = delete;
    OpenSslErrorScope& operator=(const OpenSslErrorScope&) = delete;
};

inline const unsigned char* raw(Bytes bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

// Return nullptr unless the bytes are exactly one object in canonical DER, of at most
// kMaxCertificate bytes.
X509Ptr parse_certificate(Bytes der);
RequestPtr parse_request(Bytes der);

KeyPtr to_openssl(const SigningKey& key);
bool is_ed25519(const EVP_PKEY* key);  // false for null

// Sets the organization and the common name, and nothing else. `identity` is an id in hex.
void set_name(X509_NAME* name, std::string_view organization, const std::string& identity);

}  // namespace hamster::crypto
