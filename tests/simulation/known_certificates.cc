// Simulated nodes show each other the same few certificates again and again, and OpenSSL takes long
// to parse and to verify each. Both are pure functions of bytes, so the linker (--wrap) puts these
// in front of them, which remember successes. All checks of src/foundation/crypto still run. One
// thread.
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>

extern "C" X509* __real_d2i_X509(X509** into, const unsigned char** at, long length);
extern "C" int __real_X509_verify(X509* certificate, EVP_PKEY* key);

namespace {

constexpr std::size_t kMaxKnown = 256;  // certificates: those of many seeds

struct Release {
    void operator()(X509* certificate) const { X509_free(certificate); }
    void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
};

// Holds a reference to all it names, so no address gets another meaning.
struct Known {
    std::map<std::string, std::unique_ptr<X509, Release>> by_der;
    std::map<const X509*, std::unique_ptr<EVP_PKEY, Release>> signers;  // null: not verified yet
};

Known& known() {
    static auto* const all = new Known;  // never destroyed: OpenSSL may be gone by then
    return *all;
}

}  // namespace

// Callers share the result; none of them changes a certificate that it has parsed.
extern "C" X509* __wrap_d2i_X509(X509** into, const unsigned char** at, long length) {
    if (into != nullptr || length <= 0) return __real_d2i_X509(into, at, length);
    const unsigned char* const end = *at + length;
    std::string der(*at, end);
    auto found = known().by_der.find(der);
    if (found == known().by_der.end()) {
        X509* const parsed = __real_d2i_X509(nullptr, at, length);
        if (parsed == nullptr || *at != end) return parsed;
        if (known().by_der.size() == kMaxKnown) known() = {};
        found = known().by_der.emplace(std::move(der), parsed).first;
        known().signers.emplace(parsed, nullptr);
    }
    *at = end;
    X509_up_ref(found->second.get());
    return found->second.get();
}

extern "C" int __wrap_X509_verify(X509* certificate, EVP_PKEY* key) {
    const auto signer = known().signers.find(certificate);
    if (signer == known().signers.end() || key == nullptr)
        return __real_X509_verify(certificate, key);
    if (signer->second.get() == key) return 1;
    const int verdict = __real_X509_verify(certificate, key);
    if (verdict == 1 && EVP_PKEY_up_ref(key) == 1) signer->second.reset(key);
    return verdict;
}
