#include "s3/auth/authenticator.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/dates.h"
#include "base/encoding.h"
#include "crypto/digest.h"
#include "meta/schema/limits.h"
#include "s3/auth/post_policy.h"
#include "s3/auth/proxy_changes.h"
#include "s3/auth/rights.h"
#include "s3/front/amz_headers.h"
#include "s3/front/operations.h"
#include "s3/front/query_headers.h"
#include "s3/front/route.h"
#include "s3/minio/extensions.h"
#include "s3/wire/form_fields.h"
#include "s3/wire/http_parser.h"

namespace hamster::s3 {

namespace {

constexpr std::string_view kTokenHeader = "x-amz-security-token";

bool same_signature(std::string_view a, std::string_view b) {
    return crypto::equal_constant_time(base::as_bytes(a), base::as_bytes(b));
}

// Returns a 32-byte hash that identifies the secret without revealing it.
std::string mark_of_secret(std::string_view secret) {
    const std::string text = "hamster console session\n" + std::string(secret);
    return crypto::sha256(base::as_bytes(text));
}

// Changes with the secret, and whenever the key or its user is disabled, which ends the session.
std::string mark_of_session(const Credential& key) {
    const std::uint64_t revocation_mark = access_rights_of(key.identity).revocation_mark;
    return mark_of_secret(
        revocation_mark == 0 ? key.secret : key.secret + "\n" + std::to_string(revocation_mark));
}

// Rejects a presigned URL or form that was signed before its key or user was last disabled or
// enabled (`stopped_ms`). One from a temporary key ends with that key, whatever its date is.
S3Result<> check_not_stopped(const Identity& signer, const Signing& signing) {
    if (!signing.is_presigned_or_form() || !signing.signed_ms) return {};
    const Rights& rights = access_rights_of(signer);
    if (rights.stopped_ms == 0 || rights.is_temporary || *signing.signed_ms > rights.stopped_ms)
        return {};
    return refuse(ErrorCode::kAccessDenied,
                  "This link has ended, because its key or user was disabled. Ask for a new one.");
}

// A Version 2 URL has only an expiry time. Clients sign for an hour by default, and none lasts
// longer than a week, so its signing time is estimated from these two (docs/adr/0027).
S3Result<> check_not_stopped_v2(const Identity& signer, std::uint64_t expires_ms,
                                std::uint64_t now_ms) {
    constexpr std::uint64_t kUsualLifeMs = 3'600'000;
    const Rights& rights = access_rights_of(signer);
    if (!rights.may_have_revoked_presigned_urls || rights.is_temporary) return {};
    const std::uint64_t life_ms =
        expires_ms <= now_ms + kUsualLifeMs + kMaxSkewMs ? kUsualLifeMs : kMaxPresignSeconds * 1000;
    if (expires_ms > rights.stopped_ms + life_ms) return {};
    return refuse(ErrorCode::kAccessDenied,
                  "This link may be from before its key or user was disabled: signature version 2 "
                  "has no date. Ask for a new one with version 4, or from a new key.");
}

WantedScope scope_of_s3(const Settings& settings) {
    if (settings.takes_any_region) return {true, std::nullopt};
    return {true, settings.region};
}

// An unknown key has an empty secret and no credential. It is verified like any other, so that
// timing reveals no more than the response does.
struct KeyInUse {
    Credential* credential = nullptr;
    std::string_view id = {};
    std::string_view secret = {};
};

// `found`: what CredentialSource::find() said of `id`; the result points into both. `token`:
// x-amz-security-token.
S3Result<KeyInUse> key_in_use(Result<std::optional<Credential>>& found, std::string_view id,
                              std::optional<std::string_view> token) {
    if (!found) return std::unexpected(from_error(found.error()));
    std::optional<Credential>& key = *found;
    if (!key) return KeyInUse{};
    if (key->has_ended) return refuse(ErrorCode::kExpiredToken);
    // As in AWS, a temporary key without its token is no key.
    if (!token && !key->token.empty()) return KeyInUse{};
    if (token && !same_signature(*token, key->token)) return refuse(ErrorCode::kInvalidToken);
    return KeyInUse{&*key, id, key->secret};
}

// The only place that turns a signature into an identity.
S3Result<Identity> identity_if_signed(const KeyInUse& key, bool matches,
                                      std::string_view access_key_id) {
    if (key.credential != nullptr && matches) [[likely]]
        return std::move(key.credential->identity);
    const ErrorCode code = key.credential != nullptr ? ErrorCode::kSignatureDoesNotMatch
                                                     : ErrorCode::kInvalidAccessKeyId;
    return std::unexpected(S3Error{code, {}, {{"AWSAccessKeyId", std::string(access_key_id)}}, {}});
}

bool signature_matches(const RequestHead& head, const ParsedSignature& claim,
                       std::string_view payload_hash, const SigningKey& key) {
    const auto matches = [&](ValueOrder order) {
        const std::string canonical =
            canonical_request(head, claim.signed_headers, payload_hash, order);
        return same_signature(key.sign(string_to_sign(claim.amz_date, claim.scope, canonical)),
                              claim.signature);
    };
    // minio-go does not sort the values of a repeated key. Its listening request has such a key.
    return matches(ValueOrder::kSorted) ||
           (head.method == "GET" && head.has_param("events") && matches(ValueOrder::kAsSent));
}

// Version 2 does not list what it signs, but covers all x-amz- headers. So if it fails, the
// "foreign" ones, which mean nothing to S3 and which a CDN may have added, are removed, and it is
// tried once more.
bool signature_matches_v2(RequestHead* head, const ParsedSignatureV2& claim,
                          std::string_view host_bucket, std::string_view secret) {
    const auto matches = [&] {
        bool found = false;
        for (const std::string& text : strings_to_sign_v2(*head, claim, host_bucket))
            found |= same_signature(sign_v2(secret, text), claim.signature);
        return found;
    };
    const auto is_foreign = [](const Header& one) { return is_foreign_amz_header(one.name); };
    return matches() || (std::erase_if(head->headers, is_foreign) > 0 && matches());
}

Signing::SignatureLocation signature_location_of(bool presigned) {
    return presigned ? Signing::SignatureLocation::kQuery : Signing::SignatureLocation::kHeader;
}

// The payload line of the canonical request.
S3Result<std::string_view> payload_line(const RequestHead& head, bool presigned) {
    if (const auto header = head.header("x-amz-content-sha256")) return *header;
    if (!presigned) {
        return refuse(ErrorCode::kInvalidRequest,
                      "Missing required header for this request: x-amz-content-sha256");
    }
    return head.param("X-Amz-Content-Sha256").value_or(kUnsignedPayload);
}

S3Result<> check_payload(const RequestHead& head, const PayloadPlan& plan,
                         const Operation& operation, bool may_stream) {
    const bool uploads = operation.has(Traits::kUploadsData);
    if (is_streaming(plan.mode) && (!uploads || !may_stream)) {
        return refuse(ErrorCode::kInvalidRequest,
                      "Streaming payloads are accepted only by PutObject and UploadPart, signed in "
                      "the Authorization header.");
    }
    if (uploads && !head.chunked && !head.content_length) {
        return refuse(ErrorCode::kMissingContentLength);
    }
    if (uploads && plan.length.value_or(0) > meta::kMaxObjectPutBytes) {
        S3Error error{ErrorCode::kEntityTooLarge, {}, {}, {}};
        error.details.emplace_back("ProposedSize", std::to_string(*plan.length));
        error.details.emplace_back("MaxSizeAllowed", std::to_string(meta::kMaxObjectPutBytes));
        return std::unexpected(std::move(error));
    }
    if (operation.has(Traits::kTakesBody)) return {};
    if (head.chunked || plan.length.value_or(0) != 0) {
        if (ignores_body(head)) return {};
        return refuse(ErrorCode::kUnexpectedContent);
    }
    // Nobody will read this body, so its hash is checked here.
    if (plan.mode == PayloadMode::kHash && plan.sha256_hex != kEmptySha256) {
        return refuse(ErrorCode::kXAmzContentSha256Mismatch);
    }
    return {};
}

S3Result<> plan_request(const RequestHead& head, const Signing& signing, const Operation& operation,
                        PayloadPlan& plan) {
    // A form's signature is inside its body: verify_form() is the way in.
    if (operation == kPostObject) return refuse(ErrorCode::kAccessDenied);
    TRY(check_headers(head, operation));
    TRY_ASSIGN(plan, plan_payload(head, signing.payload));
    return check_payload(head, plan, operation,
                         signing.location != Signing::SignatureLocation::kQuery);
}

Signing signing_of(const FormClaim& claim) {
    const ParsedSignature* const v4 = std::get_if<ParsedSignature>(&claim);
    if (v4 == nullptr) return {.location = Signing::SignatureLocation::kForm, .is_version_2 = true};
    return {.location = Signing::SignatureLocation::kForm,
            .signed_ms = base::parse_date(v4->amz_date)};
}

// Rejects unsupported MinIO extensions in a form. It runs before the POST policy is checked, whose
// error would only say that the field is an extra one.
S3Result<> check_minio_form(const RequestHead& head, const FormFields& fields) {
    for (const Header& header : head.headers) {
        TRY(check_minio_header(header, head, kPostObject));
    }
    for (const auto& [name, value] : fields) {
        TRY(check_minio_header(Header{name, value}, head, kPostObject));
    }
    return {};
}

S3Result<std::string> key_of_form(const FormFields& fields) {
    const auto key = field_of(fields, "key");
    if (!key) return missing_field("key");
    if (key->empty()) {
        return refuse(ErrorCode::kInvalidArgument, "User key must have a length greater than 0.");
    }
    TRY(check_key(*key));
    return std::string(*key);
}

}  // namespace

// An unsigned request is anonymous: the bucket's policy and ACLs decide what it may do.
S3Result<> Authenticator::accept_anonymous(RequestHead& head, Proof& proof) {
    // Turns the query parameters that stand for headers into headers.
    TRY(hoist_params(head, nullptr));
    const bool overrides = std::ranges::any_of(
        head.query, [](const QueryParam& param) { return param.name.starts_with("response-"); });
    if (overrides && (head.method == "GET" || head.method == "HEAD")) {
        return refuse(
            ErrorCode::kInvalidRequest,
            "Request specific response headers cannot be used for anonymous GET requests.");
    }
    proof.identity = Identity::anonymous();
    proof.signing.payload = head.header("x-amz-content-sha256").value_or(kUnsignedPayload);
    return {};
}

runtime::Task<S3Result<>> Authenticator::prove_v4(RequestHead* head, Proof* proof,
                                                  const std::string* query_body) {
    WantedScope wanted = query_body == nullptr ? scope_of_s3(*settings_) : WantedScope{};
    if (proof->key != nullptr) wanted.region.reset();
    CO_TRY_ASSIGN(ParsedSignature && claim,
                  checked_claim_v4(*head, wanted, world_->clock.unix_ms()));
    std::string& line = proof->signing.payload;
    if (query_body == nullptr) {
        CO_TRY_ASSIGN(line, payload_line(*head, claim.presigned));
    } else {
        line = sha256_hex(*query_body);
    }
    auto found = co_await credentials_->find(std::string(claim.access_key_id));
    CO_TRY_ASSIGN(const KeyInUse used,
                  key_in_use(found, claim.access_key_id, head->header(kTokenHeader)));
    const SigningKey& key = keys_.get(used.id, used.secret, claim.scope);
    const auto is_signed = [&](const RequestHead& form) {
        return signature_matches(form, claim, line, key);
    };
    std::optional<RequestHead> as_signed;
    bool matches = has_all_headers(*head, claim.signed_headers) && is_signed(*head);
    if (!matches) [[unlikely]] {
        as_signed = find_head_as_signed(*head, claim.signed_headers, is_signed);
        matches = as_signed.has_value();
    }
    auto signer = identity_if_signed(used, matches, claim.access_key_id);
    if (!signer) name_missing_headers(*head, claim.signed_headers, &signer.error());
    CO_TRY_ASSIGN(proof->identity, std::move(signer));
    proof->signing.location = signature_location_of(claim.presigned);
    proof->signing.signed_ms = claim.signed_ms;
    if (proof->key != nullptr)
        *proof->key = {used.credential->secret, proof->identity, used.credential->token};
    CO_TRY(check_not_stopped(proof->identity, proof->signing));
    // Copy the signing key before the next suspension, in which another request can evict it from
    // the cache.
    if (line.starts_with("STREAMING-"))
        proof->seed = {std::string(claim.signature), key.raw(), claim.amz_date, {}};
    auto recording = credentials_->record_use(proof->identity, claim.scope.service);
    if (recording) co_await std::move(*recording);
    proof->seed.scope = std::move(claim.scope);
    if (as_signed) *head = std::move(*as_signed);  // last, because the claim points into the head
    co_return S3Result<>();
}

runtime::Task<S3Result<>> Authenticator::prove_v2(RequestHead* head, const Address* address,
                                                  Proof* proof) {
    if (!settings_->signature_v2) co_return refuse_v2();
    auto checked = checked_claim_v2(*head, world_->clock.unix_ms());
    CO_TRY_ASSIGN(const ParsedSignatureV2 claim, checked);
    CO_TRY_ASSIGN(const std::string_view subresource, subresource_of(*head));
    if (!covers_v2(subresource)) {
        co_return refuse(ErrorCode::kInvalidRequest,
                         "Signature version 2 does not cover this operation. Please use "
                         "AWS4-HMAC-SHA256.");
    }
    auto found = co_await credentials_->find(claim.access_key_id);
    CO_TRY_ASSIGN(const KeyInUse used,
                  key_in_use(found, claim.access_key_id, head->header(kTokenHeader)));
    const std::string_view host_bucket =
        address->is_in_host ? std::string_view(address->bucket) : std::string_view();
    const bool matches = signature_matches_v2(head, claim, host_bucket, used.secret);
    CO_TRY_ASSIGN(proof->identity, identity_if_signed(used, matches, claim.access_key_id));
    proof->signing.location = signature_location_of(claim.presigned);
    proof->signing.is_version_2 = true;
    if (claim.presigned) {
        CO_TRY(check_not_stopped_v2(proof->identity, claim.expires_ms, world_->clock.unix_ms()));
    }
    auto recording = credentials_->record_use(proof->identity, "s3");
    if (recording) co_await std::move(*recording);
    if (!claim.presigned) proof->signing.signed_ms = claim.signed_ms;
    // The body is not signed; it is verified against x-amz-content-sha256 if that is present.
    proof->signing.payload = head->header("x-amz-content-sha256").value_or(kUnsignedPayload);
    co_return S3Result<>();
}

runtime::Task<S3Result<std::unique_ptr<Authenticated>>> Authenticator::verify(
    RequestHead* head, Address* address, std::string_view request_id) {
    CO_TRY_ASSIGN(const bool is_signed, has_signature(*head));
    Proof proof;
    if (is_signed) {
        auto proving =
            is_version_2(*head) ? prove_v2(head, address, &proof) : prove_v4(head, &proof);
        CO_TRY(co_await std::move(proving));
    } else {
        CO_TRY(accept_anonymous(*head, proof));
    }
    // The object is large, so it is built where it stays. make_unique() has no access to the
    // constructor of VerifiedRequest.
    std::unique_ptr<Authenticated> verified(new Authenticated{VerifiedRequest(), {}});
    CO_TRY(complete(*head, *address, proof, request_id, *verified));
    co_return verified;
}

S3Result<> Authenticator::complete(RequestHead& head, Address& address, Proof& proof,
                                   std::string_view request_id, Authenticated& out) {
    VerifiedRequest& request = out.request;
    request.signed_region_ = proof.seed.scope.region;
    TRY_ASSIGN(request.operation_, route(head, address.level));
    // Whoever holds such a link could remove its prefix, and list everything that the signer may.
    if (proof.signing.is_version_2 &&
        proof.signing.location == Signing::SignatureLocation::kQuery &&
        request.operation().work == Work::kListing) {
        return refuse(ErrorCode::kInvalidRequest,
                      "Signature version 2 does not cover the parameters of a listing, such as its "
                      "prefix. Please use AWS4-HMAC-SHA256: in boto3, create the client with "
                      "config=Config(signature_version='s3v4').");
    }
    drop_blank_settings(head);
    TRY(plan_request(head, proof.signing, request.operation(), out.payload));
    if (has_signed_chunks(out.payload.mode)) {
        if (proof.signing.is_version_2 ||
            proof.signing.location == Signing::SignatureLocation::kNowhere) {
            return refuse(ErrorCode::kInvalidRequest, "Signed chunks need signature version 4.");
        }
        HAMSTER_ASSERT(!proof.seed.key.empty());
        out.payload.seed = std::move(proof.seed);
    }
    request.signing_ = std::move(proof.signing);
    request.head_ = std::move(head);
    request.identity_ = std::move(proof.identity);
    request.bucket_ = std::move(address.bucket);
    request.key_ = std::move(address.key);
    request.request_id_ = request_id;
    return {};
}

runtime::Task<S3Result<VerifiedSession>> Authenticator::verify_head(RequestHead* head) {
    CO_TRY(has_signature(*head));
    // Presigned URLs are rejected: applications create them for third parties, with a bucket and
    // key that those choose.
    if (!head->header("authorization") || is_version_2(*head)) {
        co_return refuse(ErrorCode::kAccessDenied,
                         "Access Denied. Sign with version 4, in the header Authorization.");
    }
    Credential key;
    Proof proof{.key = &key};
    CO_TRY(co_await prove_v4(head, &proof));
    co_return VerifiedSession(std::move(key));
}

runtime::Task<S3Result<VerifiedQuery>> Authenticator::verify_call(RequestHead head,
                                                                  std::string body,
                                                                  std::string request_id) {
    CO_TRY_ASSIGN(const bool is_signed, has_signature(head));
    if (!is_signed) co_return refuse(ErrorCode::kAccessDenied);
    if (is_version_2(head)) co_return refuse_v2();
    Proof proof;
    CO_TRY(co_await prove_v4(&head, &proof, &body));
    VerifiedQuery query;
    query.identity_ = std::move(proof.identity);
    query.service_ = proof.seed.scope.service;
    query.head_ = std::move(head);
    query.request_id_ = std::move(request_id);
    co_return query;
}

runtime::Task<S3Result<SessionClaim>> Authenticator::verify_secret(std::string access_key_id,
                                                                   std::string secret,
                                                                   std::string token) {
    auto found = co_await credentials_->find(access_key_id);
    const auto used =
        key_in_use(found, access_key_id,
                   token.empty() ? std::nullopt : std::optional<std::string_view>(token));
    if (!used && used.error().code != ErrorCode::kInvalidToken) {
        co_return std::unexpected(used.error());
    }
    const KeyInUse key = used.value_or(KeyInUse{});
    // The hashes have equal length, so the time of the comparison reveals nothing of the secret.
    const bool matches = same_signature(mark_of_secret(secret), mark_of_secret(key.secret));
    if (key.credential == nullptr) co_return refuse(ErrorCode::kInvalidAccessKeyId);
    if (!matches) {
        S3Error error{ErrorCode::kInvalidAccessKeyId, {}, {}, {}};
        error.details.emplace_back("AWSAccessKeyId", std::move(access_key_id));
        co_return std::unexpected(std::move(error));
    }
    auto recording = credentials_->record_use(key.credential->identity, "console");
    if (recording) co_await std::move(*recording);
    co_return SessionClaim{std::move(access_key_id), mark_of_session(*key.credential)};
}

runtime::Task<Result<bool>> Authenticator::is_key_still_valid(const Identity* signer) {
    CO_TRY_ASSIGN(const std::optional<Credential> key,
                  co_await credentials_->find(signer->access_key_id));
    co_return key && !key->has_ended && key->identity.user == signer->user &&
        key->identity.root_fingerprint == signer->root_fingerprint &&
        access_rights_of(key->identity).revocation_mark ==
            access_rights_of(*signer).revocation_mark;
}

runtime::Task<S3Result<VerifiedSession>> Authenticator::verify_session(SessionClaim claim) {
    auto found = co_await credentials_->find(std::move(claim.access_key_id));
    if (!found) co_return std::unexpected(from_error(found.error()));
    std::optional<Credential>& key = *found;
    if (!key || key->has_ended || !same_signature(claim.mark, mark_of_session(*key))) {
        co_return refuse(ErrorCode::kInvalidAccessKeyId);
    }
    auto recording = credentials_->record_use(key->identity, "console");
    if (recording) co_await std::move(*recording);
    co_return VerifiedSession(std::move(*key));
}

S3Result<Authenticated> Authenticator::verify_in(const VerifiedSession& session, RequestHead head,
                                                 Address address,
                                                 std::string_view request_id) const {
    TRY(hoist_params(head, nullptr));
    Proof proof{session.identity(),
                {Signing::SignatureLocation::kHeader, false, world_->clock.unix_ms()}};
    Authenticated verified{VerifiedRequest(), {}};
    TRY(complete(head, address, proof, request_id, verified));
    return verified;
}

S3Result<VerifiedQuery> Authenticator::verify_query_in(const VerifiedSession& session,
                                                       RequestHead head, std::string_view form,
                                                       std::string request_id) {
    VerifiedQuery query;
    TRY(parse_params(form, &head.query));
    query.identity_ = session.identity();
    query.service_ = "iam";
    query.head_ = std::move(head);
    query.request_id_ = std::move(request_id);
    return query;
}

runtime::Task<S3Result<VerifiedQuery>> Authenticator::verify_query(RequestHead head,
                                                                   std::string body,
                                                                   std::string request_id) {
    CO_TRY_ASSIGN(const bool is_signed, has_signature(head));
    if (is_version_2(head)) co_return refuse_v2();
    VerifiedQuery query;
    query.identity_ = Identity::anonymous();
    if (is_signed) {
        Proof proof;
        CO_TRY(co_await prove_v4(&head, &proof, &body));
        query.identity_ = std::move(proof.identity);
        query.service_ = proof.seed.scope.service;
    }
    CO_TRY(parse_params(body, &head.query));
    query.head_ = std::move(head);
    query.request_id_ = std::move(request_id);
    co_return query;
}

runtime::Task<S3Result<Identity>> Authenticator::prove_form(const FormClaim* claim,
                                                            std::string policy,
                                                            std::optional<std::string_view> token) {
    if (const auto* old = std::get_if<ParsedSignatureV2>(claim)) {
        if (!settings_->signature_v2) co_return refuse_v2();
        auto found = co_await credentials_->find(old->access_key_id);
        CO_TRY_ASSIGN(const KeyInUse used, key_in_use(found, old->access_key_id, token));
        const bool matches = same_signature(sign_v2(used.secret, policy), old->signature);
        co_return identity_if_signed(used, matches, old->access_key_id);
    }
    const ParsedSignature& signed_by = std::get<ParsedSignature>(*claim);
    CO_TRY(check_scope(signed_by, scope_of_s3(*settings_)));
    auto found = co_await credentials_->find(std::string(signed_by.access_key_id));
    CO_TRY_ASSIGN(const KeyInUse used, key_in_use(found, signed_by.access_key_id, token));
    const SigningKey& key = keys_.get(used.id, used.secret, signed_by.scope);
    const bool matches = same_signature(key.sign(policy), signed_by.signature);
    co_return identity_if_signed(used, matches, signed_by.access_key_id);
}

runtime::Task<S3Result<Authenticated>> Authenticator::verify_form(RequestHead head, Address address,
                                                                  FormFields fields,
                                                                  std::string file_name,
                                                                  std::string request_id) {
    CO_TRY(route(head, address.level));
    if (!field_of(fields, "key")) co_return missing_field("key");
    CO_TRY_ASSIGN(const std::optional<FormClaim> claim, claim_of_form(head, fields));
    const std::string policy(field_of(fields, "policy").value_or(""));
    S3Result<Identity> proved = Identity::anonymous();
    if (claim) proved = co_await prove_form(&*claim, policy, field_of(fields, kTokenHeader));
    CO_TRY_ASSIGN(Identity identity, proved);
    if (claim) {
        CO_TRY(check_not_stopped(identity, signing_of(*claim)));
        auto recording = credentials_->record_use(identity, "s3");
        if (recording) co_await std::move(*recording);
    }

    CO_TRY(check_minio_form(head, fields));
    CO_TRY(substitute_file_name(fields, file_name));
    S3Result<PolicyLimits> limits = PolicyLimits{};
    if (claim) limits = check_policy(policy, fields, address.bucket, world_->clock.unix_ms());
    CO_TRY(limits);
    if (claim && signing_of(*claim).is_version_2) {
        CO_TRY(check_not_stopped_v2(identity, limits->expires_ms, world_->clock.unix_ms()));
    }
    auto synthetic = head_of_form(head, fields);
    CO_TRY(synthetic);
    drop_blank_settings(*synthetic);
    CO_TRY(check_headers(*synthetic, kPostObject));

    VerifiedRequest request;
    CO_TRY_ASSIGN(request.key_, key_of_form(fields));
    request.operation_ = &kPostObject;
    if (claim) request.signing_ = signing_of(*claim);
    if (const ParsedSignature* const v4 = claim ? std::get_if<ParsedSignature>(&*claim) : nullptr) {
        request.signed_region_ = v4->scope.region;
    }
    request.head_ = std::move(*synthetic);
    request.identity_ = std::move(identity);
    request.bucket_ = std::move(address.bucket);
    request.request_id_ = std::move(request_id);
    PayloadPlan payload;
    payload.min_bytes = limits->min_bytes;
    payload.max_bytes = std::min(limits->max_bytes, meta::kMaxObjectPutBytes);
    co_return Authenticated{std::move(request), std::move(payload)};
}

}  // namespace hamster::s3
