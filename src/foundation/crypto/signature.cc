#include "crypto/signature.h"

#include <memory>

#include "base/assert.h"
#include "crypto/certificate_x509.h"

namespace hamster::crypto {

namespace {

using SignatureContext = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;

SignatureContext new_signature_context() {
    SignatureContext context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
    HAMSTER_ASSERT(context != nullptr);
    return context;
}

}  // namespace

std::string signature_of(const SigningKey& key, Bytes message) {
    const KeyPtr own = to_openssl(key);
    const SignatureContext context = new_signature_context();
    std::string signature(kSignatureBytes, '\0');
    std::size_t size = signature.size();
    HAMSTER_ASSERT(EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, own.get()) == 1);
    HAMSTER_ASSERT(EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()),
                                  &size, raw(message), message.size()) == 1);
    return signature;
}

bool is_signed_by(Bytes public_key, Bytes message, Bytes signature) {
    const OpenSslErrorScope guard;
    const KeyPtr key(
        EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, raw(public_key), public_key.size()));
    const SignatureContext context = new_signature_context();
    return key != nullptr &&
           EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
           EVP_DigestVerify(context.get(), raw(signature), signature.size(), raw(message),
                            message.size()) == 1;
}

}  // namespace hamster::crypto
