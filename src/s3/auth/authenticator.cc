#include "s3/auth/authenticator.h"

#include <algorithm>
#include <utility>

#include "base/dates.h"
#include "base/encoding.h"
#include "crypto/digest.h"
#include "meta/schema/limits.h"
#include "s3/auth/post_policy.h"
#include "s3/front/amz_headers.h"
#include "s3/front/operations.h"
#include "s3/front/query_headers.h"
#include "s3/front/route.h"
#include "s3/wire/form_fields.h"
#include "s3/wire/http_parser.h"

namespace hamster::s3 {

namespace {

constexpr std::string_view kTokenHeader = "x-amz-security-token";

bool same_signature(std::string_view a, std::string_view b) {
    return crypto::equal_constant_time(base::as_bytes(a), base::as_bytes(b));
}

// 32 bytes.
std::string mark_of_secret(std::string_view secret) {
    const std::string text = "hamster console session\n" + std::string(secret);
    return crypto::sha256(base::as_bytes(text));
}

WantedScope scope_of_s3(const Settings& settings) {
    if (settings.takes_any_region) return {true, std::nullopt};
    return {true, settings.region};
}

// The one place that says whether a signature is somebody's.
S3Result<Identity> identity_if_signed(std::optional<Identity> signer, bool matches,
                                      const std::string& access_key_id) {
    if (signer && matches) return std::move(*signer);
    const ErrorCode code =
        signer ? ErrorCode::kSignatureDoesNotMatch : ErrorCode::kInvalidAccessKeyId;
    return std::unexpected(S3Error{code, {}, {{"AWSAccessKeyId", access_key_id}}, {}});
}

// The payload line of the canonical request.
S3Result<std::string> payload_line(const RequestHead& head, bool presigned) {
    if (const auto header = head.header("x-amz-content-sha256")) return std::string(*header);
    if (!presigned) {
        return refuse(ErrorCode::kInvalidRequest,
                      "Missing required header for this request: x-amz-content-sha256");
    }
    return std::string(head.param("X-Amz-Content-Sha256").value_or(kUnsignedPayload));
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

S3Result<PayloadPlan> plan_request(const RequestHead& head, std::string_view line, bool presigned,
                                   const Operation& operation) {
    // A form's signature is inside its body: verify_form() is the way in.
    if (operation == kPostObject) return refuse(ErrorCode::kAccessDenied);
    TRY(check_headers(head, operation));
    TRY_ASSIGN(PayloadPlan plan, plan_payload(head, line));
    TRY(check_payload(head, plan, operation, !presigned));
    return plan;
}

Signing signing_of(const FormClaim& claim) {
    const Claim* const v4 = std::get_if<Claim>(&claim);
    if (v4 == nullptr) return {.place = Signing::Place::kForm, .is_version_2 = true};
    return {.place = Signing::Place::kForm, .signed_ms = base::parse_date(v4->amz_date)};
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

// Nobody signed: what such a request may do is up to the bucket.
S3Result<Authenticator::Proof> Authenticator::accept_anonymous(const RequestHead& head) {
    const bool overrides = std::ranges::any_of(
        head.query, [](const QueryParam& param) { return param.name.starts_with("response-"); });
    if (overrides) {
        return refuse(
            ErrorCode::kInvalidRequest,
            "Request specific response headers cannot be used for anonymous GET requests.");
    }
    std::string line(head.header("x-amz-content-sha256").value_or(kUnsignedPayload));
    return Proof{Identity::anonymous(), std::move(line), {}, false};
}

runtime::Task<S3Result<Authenticator::Signer>> Authenticator::signer_of(std::string access_key_id,
                                                                        Token token) {
    auto found = co_await credentials_->find(std::move(access_key_id));
    if (!found) co_return std::unexpected(from_error(found.error()));
    if (!found->has_value()) co_return Signer{};
    if ((*found)->has_ended) co_return refuse(ErrorCode::kExpiredToken);
    // As in AWS, a temporary key without its token is no key.
    if (!token && !(*found)->token.empty()) co_return Signer{};
    if (token && !same_signature(*token, (*found)->token))
        co_return refuse(ErrorCode::kInvalidToken);
    co_return Signer{std::move((*found)->identity), std::move((*found)->secret)};
}

runtime::Task<S3Result<Authenticator::Proof>> Authenticator::prove_v4(
    RequestHead* head, const std::string* query_body) {
    const WantedScope wanted = query_body == nullptr ? scope_of_s3(*settings_) : WantedScope{};
    auto checked = checked_claim_v4(*head, wanted, world_->clock.unix_ms());
    CO_TRY_ASSIGN(const Claim claim, checked);
    CO_TRY_ASSIGN(std::string line, query_body == nullptr ? payload_line(*head, claim.presigned)
                                                          : sha256_hex(*query_body));
    auto signer = co_await signer_of(claim.access_key_id, head->header(kTokenHeader));
    CO_TRY(signer);
    const std::string& key =
        keys_.get(signer->identity ? claim.access_key_id : "", signer->secret, claim.scope);
    const std::vector<std::string_view> names(claim.signed_headers.begin(),
                                              claim.signed_headers.end());
    const std::string expected = sign(
        key, string_to_sign(claim.amz_date, claim.scope, canonical_request(*head, names, line)));
    const bool matches = same_signature(expected, claim.signature);
    CO_TRY_ASSIGN(Identity identity,
                  identity_if_signed(std::move(signer->identity), matches, claim.access_key_id));
    ChunkSeed seed{claim.signature, key, claim.amz_date, claim.scope};
    co_return Proof{std::move(identity), std::move(line), std::move(seed), claim.presigned,
                    base::parse_date(claim.amz_date)};
}

runtime::Task<S3Result<Authenticator::Proof>> Authenticator::prove_v2(RequestHead* head,
                                                                      const Address* address) {
    if (!settings_->signature_v2) co_return refuse_v2();
    auto checked = checked_claim_v2(*head, world_->clock.unix_ms());
    CO_TRY_ASSIGN(const ClaimV2 claim, checked);
    CO_TRY_ASSIGN(const std::string_view subresource, subresource_of(*head));
    if (!covers_v2(subresource)) {
        co_return refuse(ErrorCode::kInvalidRequest,
                         "Signature version 2 does not cover this operation. Please use "
                         "AWS4-HMAC-SHA256.");
    }
    auto signer = co_await signer_of(claim.access_key_id, head->header(kTokenHeader));
    CO_TRY(signer);
    const std::string_view host_bucket =
        address->is_in_host ? std::string_view(address->bucket) : std::string_view();
    bool matches = false;
    for (const std::string& text : strings_to_sign_v2(*head, claim, host_bucket)) {
        matches |= same_signature(sign_v2(signer->secret, text), claim.signature);
    }
    CO_TRY_ASSIGN(Identity identity,
                  identity_if_signed(std::move(signer->identity), matches, claim.access_key_id));
    // The body is not signed; x-amz-content-sha256 is held against it when it is there.
    std::string line(head->header("x-amz-content-sha256").value_or(kUnsignedPayload));
    const auto signed_ms = claim.presigned ? std::nullopt : std::optional(claim.signed_ms);
    co_return Proof{std::move(identity), std::move(line), {}, claim.presigned, signed_ms};
}

runtime::Task<S3Result<Authenticated>> Authenticator::verify(RequestHead head, Address address,
                                                             std::string request_id) {
    CO_TRY_ASSIGN(const bool is_signed, has_signature(head));
    S3Result<Proof> proved = refuse(ErrorCode::kAccessDenied);
    const bool is_v2 = is_version_2(head);
    if (!is_signed) {
        CO_TRY(hoist_params(head, nullptr));
        proved = accept_anonymous(head);
    } else if (is_v2) {
        proved = co_await prove_v2(&head, &address);
    } else {
        proved = co_await prove_v4(&head);
    }
    CO_TRY_ASSIGN(Proof proof, proved);
    const auto place = proof.presigned ? Signing::Place::kQuery : Signing::Place::kHeader;
    Signing signing{is_signed ? place : Signing::Place::kNowhere, is_v2, proof.signed_ms};
    co_return complete(std::move(head), std::move(address), std::move(request_id), std::move(proof),
                       std::move(signing));
}

S3Result<Authenticated> Authenticator::complete(RequestHead head, Address address,
                                                std::string request_id, Proof proof,
                                                Signing signing) {
    VerifiedRequest request;
    request.signed_region_ = proof.seed.scope.region;
    TRY_ASSIGN(request.operation_, route(head, address.level));
    auto plan = plan_request(head, proof.payload_line, proof.presigned, request.operation());
    TRY(plan);
    if (has_signed_chunks(plan->mode)) {
        if (signing.is_version_2 || signing.place == Signing::Place::kNowhere) {
            return refuse(ErrorCode::kInvalidRequest, "Signed chunks need signature version 4.");
        }
        plan->seed = std::move(proof.seed);
    }
    signing.payload = std::move(proof.payload_line);
    request.signing_ = std::move(signing);
    request.head_ = std::move(head);
    request.identity_ = std::move(proof.identity);
    request.bucket_ = std::move(address.bucket);
    request.key_ = std::move(address.key);
    request.request_id_ = std::move(request_id);
    return Authenticated{std::move(request), std::move(*plan)};
}

runtime::Task<S3Result<VerifiedQuery>> Authenticator::verify_call(RequestHead head,
                                                                  std::string body,
                                                                  std::string request_id) {
    CO_TRY_ASSIGN(const bool is_signed, has_signature(head));
    if (!is_signed) co_return refuse(ErrorCode::kAccessDenied);
    if (is_version_2(head)) co_return refuse_v2();
    auto proved = co_await prove_v4(&head, &body);
    CO_TRY(proved);
    VerifiedQuery query;
    query.identity_ = std::move(proved->identity);
    query.service_ = proved->seed.scope.service;
    query.head_ = std::move(head);
    query.request_id_ = std::move(request_id);
    co_return query;
}

runtime::Task<S3Result<SessionClaim>> Authenticator::verify_secret(std::string access_key_id,
                                                                   std::string secret,
                                                                   std::string token) {
    auto signer = co_await signer_of(access_key_id, token.empty() ? Token() : Token(token));
    if (!signer && signer.error().code != ErrorCode::kInvalidToken) {
        co_return std::unexpected(signer.error());
    }
    std::string mark = mark_of_secret(secret);
    const bool matches = same_signature(mark, mark_of_secret(signer ? signer->secret : ""));
    if (!matches || !signer || !signer->identity) co_return refuse(ErrorCode::kInvalidAccessKeyId);
    co_return SessionClaim{std::move(access_key_id), std::move(mark)};
}

runtime::Task<S3Result<VerifiedSession>> Authenticator::verify_session(SessionClaim claim) {
    auto found = co_await credentials_->find(std::move(claim.access_key_id));
    if (!found) co_return std::unexpected(from_error(found.error()));
    std::optional<Credential>& key = *found;
    if (!key || key->has_ended || !same_signature(claim.mark, mark_of_secret(key->secret))) {
        co_return refuse(ErrorCode::kInvalidAccessKeyId);
    }
    co_return VerifiedSession(std::move(*key));
}

S3Result<Authenticated> Authenticator::verify_in(const VerifiedSession& session, RequestHead head,
                                                 Address address, std::string request_id) const {
    TRY(hoist_params(head, nullptr));
    Proof proof{session.identity(), std::string(kUnsignedPayload), {}, false};
    Signing signing{Signing::Place::kHeader, false, world_->clock.unix_ms()};
    return complete(std::move(head), std::move(address), std::move(request_id), std::move(proof),
                    std::move(signing));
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
        auto proved = co_await prove_v4(&head, &body);
        CO_TRY(proved);
        query.identity_ = std::move(proved->identity);
        query.service_ = proved->seed.scope.service;
    }
    CO_TRY(parse_params(body, &head.query));
    query.head_ = std::move(head);
    query.request_id_ = std::move(request_id);
    co_return query;
}

runtime::Task<S3Result<Identity>> Authenticator::prove_form(const FormClaim* claim,
                                                            std::string policy, Token token) {
    if (const auto* old = std::get_if<ClaimV2>(claim)) {
        if (!settings_->signature_v2) co_return refuse_v2();
        auto signer = co_await signer_of(old->access_key_id, token);
        CO_TRY(signer);
        const bool matches = same_signature(sign_v2(signer->secret, policy), old->signature);
        co_return identity_if_signed(std::move(signer->identity), matches, old->access_key_id);
    }
    const Claim& signed_by = std::get<Claim>(*claim);
    CO_TRY(check_scope(signed_by, scope_of_s3(*settings_)));
    auto signer = co_await signer_of(signed_by.access_key_id, token);
    CO_TRY(signer);
    const std::string& key =
        keys_.get(signer->identity ? signed_by.access_key_id : "", signer->secret, signed_by.scope);
    const bool matches = same_signature(sign(key, policy), signed_by.signature);
    co_return identity_if_signed(std::move(signer->identity), matches, signed_by.access_key_id);
}

runtime::Task<S3Result<AuthenticatedForm>> Authenticator::verify_form(RequestHead head,
                                                                      Address address,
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

    CO_TRY(substitute_file_name(fields, file_name));
    S3Result<PolicyLimits> limits = PolicyLimits{};
    if (claim) limits = check_policy(policy, fields, address.bucket, world_->clock.unix_ms());
    CO_TRY(limits);
    auto synthetic = head_of_form(head, fields);
    CO_TRY(synthetic);
    CO_TRY(check_headers(*synthetic, kPostObject));

    VerifiedRequest request;
    CO_TRY_ASSIGN(request.key_, key_of_form(fields));
    request.operation_ = &kPostObject;
    if (claim) request.signing_ = signing_of(*claim);
    if (const Claim* const v4 = claim ? std::get_if<Claim>(&*claim) : nullptr) {
        request.signed_region_ = v4->scope.region;
    }
    request.head_ = std::move(*synthetic);
    request.identity_ = std::move(identity);
    request.bucket_ = std::move(address.bucket);
    request.request_id_ = std::move(request_id);
    const std::uint64_t max_bytes = std::min(limits->max_bytes, meta::kMaxObjectPutBytes);
    co_return AuthenticatedForm{std::move(request), limits->min_bytes, max_bytes};
}

}  // namespace hamster::s3
