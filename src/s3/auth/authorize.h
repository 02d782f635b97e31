// The authorizer: every request to S3, IAM, STS and the admin API is allowed or denied here. A
// caller may do what a policy or an ACL allows, and may use its own buckets, unless a policy denies
// it. What cannot be decided is denied.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "meta/view/view.h"
#include "s3/auth/access_check.h"
#include "s3/auth/question.h"
#include "s3/auth/request_facts.h"
#include "s3/front/context.h"
#include "s3/front/query.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// Looks the bucket up: NoSuchBucket, AccessDenied.
S3Result<proto::Bucket> authorize(Context* context, const meta::View& view,
                                  const VerifiedRequest& request, const Question& question);

// Of operations about no bucket that exists: ListBuckets and CreateBucket. Whether who asks sees
// the buckets of others, too. `sent`: as in Question.
S3Result<bool> authorize_service(Context* context, const meta::View& view,
                                 const VerifiedRequest& request, const SentFacts* sent = nullptr);

// A question about a bucket that has gone, by the policies of the caller alone.
S3Result<> authorize_without_bucket(Context* context, const meta::View& view,
                                    const VerifiedRequest& request, const Question& question);

// A request uses a named key for an object.
struct KeyQuestion {
    std::string_view permission;  // kms:Decrypt, kms:GenerateDataKey
    std::string key_arn;
    std::string_view bucket;
    std::string_view key;
};
// Only a Deny counts: a named key has no policy of its own, and everybody may use it.
S3Result<> authorize_key(Context* context, const meta::View& view, const VerifiedRequest& request,
                         const KeyQuestion& question);

// Of IAM and STS.
struct QueryQuestion {
    std::string permission;
    std::string resource;
    SentFacts facts = {};
    const access::Policy* trust = nullptr;  // of the role that is to be assumed
    bool is_own =
        false;  // it needs no Allow; a Deny holds, and so do the limits of key and session
};
// `who`: from confirm_key(), or whom a token of a provider names. AccessDenied.
S3Result<> authorize_query(Context* context, const VerifiedQuery& query, const Rights& who,
                           const QueryQuestion& question);

// Of the admin API. `who`: from confirm_key(). `level`: of the cluster; root needs none.
// AccessDenied, with a message that names the action.
S3Result<> authorize_admin(Context* context, const VerifiedQuery& query, const Rights& who,
                           std::uint32_t level, std::string_view action);
// Of an admin operation that does to a bucket what S3 does with `permission`. AccessDenied.
S3Result<> authorize_in_bucket(Context* context, const meta::View& view, const VerifiedQuery& query,
                               const proto::Bucket& bucket, std::string_view permission);
// All that authorize_admin() would allow for this request.
std::vector<std::string> admin_actions_of(Context* context, const VerifiedQuery& query,
                                          const Rights& who, std::uint32_t level);
// Why the policies of `who` do not count for admin actions. Empty: they do.
std::string why_no_admin_actions(const Rights& who, std::uint32_t level);

// A node knows keys from what it has applied, which may be behind. This is who signed according to
// a linearizable view: `signer` itself, or `*fresh`. InvalidAccessKeyId.
S3Result<const Identity*> confirm_key(Context* context, const meta::View& view,
                                      const Identity& signer, Identity* fresh);

// What a bucket says about a caller, ACLs aside.
struct BucketRules {
    std::shared_ptr<const ParsedPolicy> policy;
    bool is_owner = false;
    bool ignores_public_acls = false;
    // At a second site, ACLs come from the first one, and give this site's own users nothing.
    bool ignores_acls = false;
    bool drops_first_slash = false;
    std::string_view refusal;  // not empty: nothing is allowed, for this reason
    [[nodiscard]] AccessCheck::Rules with(const StoredAcls* acls) const {
        return {policy ? &policy->policy : nullptr, acls, is_owner, drops_first_slash};
    }
};
S3Result<BucketRules> rules_of(PolicyCache* cache, const meta::View& view,
                               const proto::Bucket& bucket, const Identity& who);

// What a bucket blocks of public access.
S3Result<proto::PublicAccess> public_access_of(const meta::View& view,
                                               const base::BucketId& bucket);

// Zero (root) when the record names none.
base::UserId owner_of(const proto::Bucket& bucket);

}  // namespace hamster::s3
