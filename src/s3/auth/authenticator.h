// The authenticator: it checks the signature of a request and makes a VerifiedRequest, or refuses.
// Every way to sign (header, presigned URL, POST form; version 4 or 2) is checked here, and so
// is the key behind a session of the console. No other code can make a VerifiedRequest.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "runtime/world.h"
#include "s3/auth/auth_header.h"
#include "s3/auth/payload.h"
#include "s3/auth/signature_checks.h"
#include "s3/auth/sigv4.h"
#include "s3/front/address.h"
#include "s3/front/context.h"
#include "s3/front/query.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"
#include "s3/wire/form_fields.h"

namespace hamster::s3 {

struct Credential {
    std::string secret;
    Identity identity;
    std::string token = {};  // that must come with a temporary key
    bool has_ended = false;  // a temporary key; all else is empty
};

// Where access keys are looked up. Used on the loop of its authenticator.
class CredentialSource {
  public:
    virtual ~CredentialSource() = default;
    // nullopt: no such key, or its user is disabled.
    virtual runtime::Task<Result<std::optional<Credential>>> find(std::string access_key_id) = 0;
    // A request to `service` has proved that it has the key of `who`. The request awaits the
    // answer, if there is one.
    [[nodiscard]] virtual std::optional<runtime::Task<void>> note_use(
        const Identity& /*who*/, std::string_view /*service*/) {
        return std::nullopt;
    }
};

struct Authenticated {
    VerifiedRequest request;
    PayloadPlan payload;
};

// The key that a session of the console stands for. It must come back unchanged: sealed.
struct SessionClaim {
    std::string access_key_id;
    std::string mark;  // of the secret at that time
};

// The key of a session, as it is now. Immutable. Made by the authenticator only.
class VerifiedSession {
  public:
    [[nodiscard]] const Identity& identity() const { return key_.identity; }
    // To sign links with. It must not reach the browser.
    [[nodiscard]] const Credential& key() const { return key_; }

  private:
    friend class Authenticator;
    explicit VerifiedSession(Credential key) : key_(std::move(key)) {}
    Credential key_;
};

// One per I/O loop.
class Authenticator {
  public:
    Authenticator(runtime::World* world, const Settings* settings, CredentialSource* credentials)
        : world_(world), settings_(settings), credentials_(credentials) {}

    // Signature, route and headers, in this order. `address` is what parse_address() made of the
    // head. What both hold is moved into the result; all three must outlive the task.
    runtime::Task<S3Result<std::unique_ptr<Authenticated>>> verify(RequestHead* head,
                                                                   Address* address,
                                                                   std::string_view request_id);
    // A form upload: signature and policy over `fields`; the file has not been read. The head must
    // have no other authentication. The fields appear as headers, so PutObject's code reads them.
    runtime::Task<S3Result<Authenticated>> verify_form(RequestHead head, Address address,
                                                       FormFields fields, std::string file_name,
                                                       std::string request_id);
    // A request to IAM or STS, whose whole body has been read.
    runtime::Task<S3Result<VerifiedQuery>> verify_query(RequestHead head, std::string body,
                                                        std::string request_id);
    // A signed request to the admin API, whose whole body has been read. The body is no form.
    runtime::Task<S3Result<VerifiedQuery>> verify_call(RequestHead head, std::string body,
                                                       std::string request_id);
    // The head of a request to MinIO's admin API: version 4, in its header, for any region. The
    // caller must hold the body against x-amz-content-sha256. `head` outlives the task.
    runtime::Task<S3Result<VerifiedSession>> verify_head(RequestHead* head);

    // Whether the key behind a long request could still sign one. `signer` outlives the task.
    runtime::Task<Result<bool>> still_holds(const Identity* signer);

    // Somebody has typed a key pair. `token`: of a temporary key, else empty. All mistakes but an
    // ended key are InvalidAccessKeyId. It has a detail only if the key exists: that is for the
    // audit log, and must not reach the sender.
    runtime::Task<S3Result<SessionClaim>> verify_secret(std::string access_key_id,
                                                        std::string secret, std::string token);
    // InvalidAccessKeyId: the key has gone or ended, or has another secret.
    runtime::Task<S3Result<VerifiedSession>> verify_session(SessionClaim claim);
    // As verify() and verify_query(), for a request of a session. It needs no signature.
    [[nodiscard]] S3Result<Authenticated> verify_in(const VerifiedSession& session,
                                                    RequestHead head, Address address,
                                                    std::string_view request_id) const;
    static S3Result<VerifiedQuery> verify_query_in(const VerifiedSession& session, RequestHead head,
                                                   std::string_view form, std::string request_id);

  private:
    // Who signed, and how the payload is to be verified.
    struct Proof {
        Identity identity = {};
        Signing signing = {};
        ChunkSeed seed = {};        // version 4 only; more than its scope only for a body in chunks
        Credential* key = nullptr;  // set by verify_head(), to get the secret and the token
    };
    // Moves what the first three hold into `out`.
    static S3Result<> complete(RequestHead& head, Address& address, Proof& proof,
                               std::string_view request_id, Authenticated& out);
    // These three fill `proof`. `query_body`: of a request to IAM or STS.
    static S3Result<> accept_anonymous(RequestHead& head, Proof& proof);
    runtime::Task<S3Result<>> prove_v4(RequestHead* head, Proof* proof,
                                       const std::string* query_body = nullptr);
    runtime::Task<S3Result<>> prove_v2(RequestHead* head, const Address* address, Proof* proof);
    // `token`: x-amz-security-token; it outlives the task.
    runtime::Task<S3Result<Identity>> prove_form(const FormClaim* claim, std::string policy,
                                                 std::optional<std::string_view> token);

    runtime::World* world_;
    const Settings* settings_;
    CredentialSource* credentials_;
    SigningKeyCache keys_;
};

}  // namespace hamster::s3
