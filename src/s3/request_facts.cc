#include "s3/request_facts.h"

#include <algorithm>

#include "base/encoding.h"
#include "s3/forwarded.h"
#include "s3/ops/tags.h"
#include "s3/ops/version_ids.h"
#include "s3/principals.h"

namespace hamster::s3 {

namespace {

constexpr std::uint64_t kDayMs = 24ULL * 60 * 60 * 1000;

std::optional<std::string_view> after(std::string_view text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return std::nullopt;
    return text.substr(prefix.size());
}

std::string truth(bool value) { return value ? "true" : "false"; }

// What a policy names: bucket/key, without escapes.
std::string plain_source(std::string_view header) {
    std::string path = base::uri_decode(header.substr(0, header.rfind("?versionId=")), true)
                           .value_or(std::string(header));
    return path.starts_with('/') ? path.substr(1) : path;
}

// Whether an object is there when the operation has succeeded, and not only a part of it.
bool commits_object(Action action) {
    return action == Action::kPutObject || action == Action::kPostObject ||
           action == Action::kCopyObject || action == Action::kCompleteMultipartUpload;
}

constexpr std::string_view kEncryptionKey = "s3:x-amz-server-side-encryption";

bool adds_to_upload(Action action) {
    return action == Action::kUploadPart || action == Action::kUploadPartCopy ||
           action == Action::kCompleteMultipartUpload;
}

}  // namespace

std::span<const std::string_view> RequestFacts::find(std::string_view key) const {
    const auto known = known_.find(key);
    if (known != known_.end()) return known->second.views;
    Entry& entry = known_[std::string(key)];
    entry.texts = values_of(key);
    entry.views.assign(entry.texts.begin(), entry.texts.end());
    return entry.views;
}

RequestFacts::Values RequestFacts::header(std::string_view name) const {
    const auto value = about_.head->header(name);
    return value ? Values{std::string(*value)} : Values{};
}

RequestFacts::Values RequestFacts::param(std::string_view name) const {
    const auto value = about_.head->param(name);
    return value ? Values{std::string(*value)} : Values{};
}

RequestFacts::Values RequestFacts::values_of(std::string_view key) const {
    for (const SentFacts* given : {about_.sent, &about_.who->facts}) {
        if (given == nullptr) continue;
        Values values;
        for (const auto& [name, value] : *given) {
            if (name == key) values.push_back(value);
        }
        if (!values.empty()) return values;
    }
    if (about_.request == nullptr && key.starts_with("s3:")) return {};
    if (const auto tag = after(key, "s3:existingobjecttag/")) return stored_tag(*tag);
    if (key.starts_with("s3:requestobjecttag")) return sent_tags(key);
    if (key == "s3:x-amz-copy-source") {
        const auto source = about_.request->header("x-amz-copy-source");
        return source ? Values{plain_source(*source)} : Values{};
    }
    if (key.starts_with(kEncryptionKey) && adds_to_upload(about_.request->action()))
        return of_upload(key.substr(kEncryptionKey.size()));
    if (const auto name = after(key, "s3:"); name && name->starts_with("x-amz-")) {
        return header(*name);
    }
    if (key.starts_with("s3:object-lock-")) return of_lock(key);
    if (key.starts_with("s3:signature") || key == "s3:authtype") return of_signature(key);
    return of_request(key);
}

RequestFacts::Values RequestFacts::of_request(std::string_view key) const {
    const RequestHead& head = *about_.head;
    const Settings& settings = *about_.settings;
    if (key == "aws:sourceip") return {std::string(source_of(head, settings.proxies))};
    if (key == "aws:securetransport") return {truth(is_encrypted(head, settings.proxies))};
    if (key == "aws:currenttime") return {base::iso8601(about_.now_ms)};
    if (key == "aws:epochtime") return {std::to_string(about_.now_ms / 1000)};
    if (key == "aws:useragent") return header("user-agent");
    if (key == "aws:referer") return header("referer");
    if (key == "aws:requestedregion") return {settings.region};
    if (key == "s3:locationconstraint") return {settings.region};  // there is no other
    if (key == "aws:resourceaccount" || key == "s3:resourceaccount") return {std::string(kAccount)};
    // The least that is accepted.
    if (key == "s3:tlsversion" && head.secure) return {"1.2"};
    if (key == "aws:viaawsservice" || key == "aws:principalisawsservice") return {truth(false)};
    if (key == "s3:prefix" || key == "s3:delimiter" || key == "s3:max-keys") {
        return param(key.substr(3));
    }
    if (key == "s3:versionid") {
        return about_.version ? Values{std::string(*about_.version)} : Values{};
    }
    if (key == "s3:if-match" || key == "s3:if-none-match") return header(key.substr(3));
    if (key == "s3:objectcreationoperation") {
        return {truth(commits_object(about_.request->action()))};
    }
    return {};
}

RequestFacts::Values RequestFacts::of_signature(std::string_view key) const {
    const VerifiedRequest& request = *about_.request;
    if (request.identity().is_anonymous()) return {};
    const bool is_v2 = request.param("AWSAccessKeyId").has_value() ||
                       request.header("authorization").value_or("").starts_with("AWS ");
    if (key == "s3:signatureversion") return {is_v2 ? "AWS" : "AWS4-HMAC-SHA256"};
    const bool is_presigned = request.param("X-Amz-Signature") || request.param("Signature");
    if (key == "s3:authtype") {
        if (request.action() == Action::kPostObject) return {"POST"};
        return {is_presigned ? "REST-QUERY-STRING" : "REST-HEADER"};
    }
    const auto signed_at = base::parse_amz_date(
        request.param("X-Amz-Date").value_or(request.header("x-amz-date").value_or("")));
    if (key != "s3:signatureage" || !signed_at) return {};
    return {std::to_string(about_.now_ms - std::min(about_.now_ms, *signed_at))};
}

RequestFacts::Values RequestFacts::of_lock(std::string_view key) const {
    if (key != "s3:object-lock-remaining-retention-days") {
        return header("x-amz-" + std::string(key.substr(3)));
    }
    const auto until_text = find("s3:object-lock-retain-until-date");
    if (until_text.empty()) return {};
    const auto until = base::parse_iso8601(until_text.front());
    if (!until) return {};
    const std::uint64_t left = *until - std::min(about_.now_ms, *until);
    return {std::to_string((left + kDayMs - 1) / kDayMs)};
}

RequestFacts::Values RequestFacts::sent_tags(std::string_view key) const {
    const auto tags =
        ops::parse_tag_header(about_.request->header("x-amz-tagging").value_or(std::string_view()));
    Values out;
    if (!tags) return out;
    const auto name = after(key, "s3:requestobjecttag/");
    for (const proto::Pair& tag : *tags) {
        if (key == "s3:requestobjecttagkeys") out.push_back(tag.name());
        if (name && lower_case(tag.name()) == *name) out.push_back(tag.value());
    }
    return out;
}

// Only the first request of an upload says how it is encrypted. `key`: behind kEncryptionKey.
RequestFacts::Values RequestFacts::of_upload(std::string_view key) const {
    const auto id = base::UploadId::from_hex(about_.head->param("uploadId").value_or(""));
    if (!id) return {};
    const auto upload = about_.view->upload(about_.bucket, about_.key, *id);
    if (!upload) failure_ = upload.error();
    if (!upload || !*upload) return {};
    const proto::Encryption& how = (*upload)->encryption();
    if (key.empty() && how.kind() == proto::Encryption::AES256) return {"AES256"};
    if (key.empty() && how.kind() == proto::Encryption::KMS) return {"aws:kms"};
    if (key == "-aws-kms-key-id" && !how.key_id().empty()) return {how.key_id()};
    if (key == "-customer-algorithm" && how.kind() == proto::Encryption::CLIENT) return {"AES256"};
    return {};
}

RequestFacts::Values RequestFacts::stored_tag(std::string_view name) const {
    if (about_.view == nullptr) return {};
    const std::string key(about_.key);
    Result<std::optional<proto::Version>> found = std::optional<proto::Version>();
    if (about_.version) {
        const auto id = ops::parse_version_text(*about_.version);
        if (id) found = about_.view->version(about_.bucket, key, *id);
    } else {
        found = about_.view->newest(about_.bucket, key);
    }
    Values out;
    if (!found) failure_ = found.error();
    if (!found || !*found) return out;
    for (const proto::Pair& tag : (*found)->headers().tags()) {
        if (lower_case(tag.name()) == name) out.push_back(tag.value());
    }
    return out;
}

}  // namespace hamster::s3
