#include "replication/to_site.h"

#include "crypto/digest.h"
#include "meta/schema/site_versions.h"
#include "meta/view/site_settings.h"
#include "replication/local_body.h"

namespace hamster::replication {

bool is_link_of_site(const LinkContext& parts) {
    const auto link =
        meta::link_numbered(parts.context->metadata->here(), parts.link).value_or(std::nullopt);
    return link && link->pairing() != 0;
}

Result<void> describe_for_site(const LinkContext& parts, const proto::Version& version,
                               proto::ReplicaRequest* request) {
    const meta::View view = parts.context->metadata->here();
    TRY_ASSIGN(*request->mutable_bucket_origin(),
               meta::origin_of_bucket(view, std::string(parts.bucket.view())));
    proto::FromSite& site = *request->mutable_foreign()->mutable_site();
    site.set_owner(version.owner());
    if (version.has_acl()) *site.mutable_acl() = version.acl();
    if (version.encryption().kind() == proto::Encryption::CLIENT) {
        *request->mutable_version()->mutable_encryption() = version.encryption();
    }
    if (!version.is_of_lifecycle()) return {};
    TRY_ASSIGN(const auto rules, view.setting(parts.bucket, proto::BucketSetting::kLifecycle));
    site.set_rules(rules ? meta::hash_of_expiries(rules->lifecycle()) : 0);
    return {};
}

runtime::Task<Result<proto::SealedPart>> describe_sealed(LinkContext parts,
                                                         const OutgoingVersion* outgoing,
                                                         objects::ByteRange range,
                                                         std::string* unreadable) {
    parts.throttle = nullptr;  // nothing is sent yet
    LocalBody body(&parts, outgoing, range);
    crypto::Digest md5(crypto::DigestKind::kMd5);
    for (std::uint64_t at = 0; at < body.size().value_or(0);) {
        if (parts.job != nullptr && !parts.job->goes_on()) {
            co_return fail(Code::kUnavailable, "this node does not lead any more");
        }
        auto read = co_await body.read(at);
        *unreadable = body.refusal();
        CO_TRY_ASSIGN(const base::Bytes bytes, read);
        md5.update(bytes);
        at += bytes.size();
        co_await runtime::yield();
    }
    proto::SealedPart sealed;
    *sealed.mutable_seal() = body.seal();
    sealed.set_md5(md5.finish());
    co_return sealed;
}

}  // namespace hamster::replication
