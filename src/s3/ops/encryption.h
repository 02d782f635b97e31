// Server-side encryption in requests and replies. An object is encrypted with a key of the cluster
// (AES256), with a named key (aws:kms), or with a key that the client sends with each request. The
// client's key is never stored.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "keys/key_ring.h"
#include "proto/records.pb.h"
#include "s3/front/context.h"
#include "s3/ops/access.h"

namespace hamster::s3::ops {

// Whose key a header is about.
enum class KeyFor { kObject, kCopySource };

// How a new body is encrypted.
struct NewEncryption {
    proto::Encryption record;            // for clients; kind NONE: not at all
    std::optional<keys::Sealer> sealer;  // nullopt: the same
    // Into a Version or an Upload.
    template <class Record>
    void put_into(Record& to) const {
        if (record.kind() != proto::Encryption::NONE) *to.mutable_encryption() = record;
    }
};
// Of an object or upload: as the request asks, else as the bucket says, else as the cluster does.
runtime::Task<S3Result<NewEncryption>> new_encryption(Context* context, const RequestHead* head,
                                                      const BucketAccess* access);
// Of an object that the cluster writes itself: as the bucket says, else as the cluster does.
// `access` needs no request.
runtime::Task<S3Result<NewEncryption>> own_encryption(Context* context, const BucketAccess* access);
// Of a copy: as new_encryption(), but what was encrypted stays encrypted.
runtime::Task<S3Result<NewEncryption>> copy_encryption(Context* context, const RequestHead* head,
                                                       const BucketAccess* target,
                                                       const proto::Encryption* source);
// Whether the request says how the new object is to be encrypted.
bool asks_for_encryption(const RequestHead& head);
// Whether bodies that are encrypted as `from` says serve an object that says `to`, as they are. A
// client's key may be another one each time.
bool can_share_bodies(const proto::Encryption& from, const proto::Encryption& to);
// Of a part. The client's key must be that of the upload.
S3Result<NewEncryption> part_encryption(const Context& context, const RequestHead& head,
                                        const BucketAccess& access, const proto::Upload& upload);

// Of requests that complete an upload or list its parts: they need no key, but none that is wrong.
S3Result<> check_upload_key(const Context& context, const RequestHead& head,
                            const proto::Encryption& encryption);
// False if the header contradicts `encryption`. The context is not
// stored, so any fits a named key. Headers with a client's key are judged above. Pure.
bool repeats_encryption(const Header& header, const proto::Encryption& encryption);

// As from_error(), but it tells the client if this node lacks a master key.
S3Error key_error(const Context& context, const meta::View& view, const Error& error);

// The client's key that opens an object; nullopt: none is needed. InvalidRequest if the request
// lacks it, or has one for an object without; AccessDenied if it is another one (of a
// source: InvalidRequest).
S3Result<std::optional<crypto::Key256>> reading_key(const Context& context, const RequestHead& head,
                                                    const proto::Encryption& encryption,
                                                    KeyFor whose = KeyFor::kObject);

// Whether the named key of an encryption is there and enabled: KMS.NotFoundException,
// KMS.DisabledException.
S3Result<> check_master(const meta::View& view, const proto::Encryption& encryption);

enum class KeyUse { kEncrypt, kDecrypt };
// AccessDenied if a policy denies the caller this use of the named key of the object `key`.
S3Result<> authorize_key_use(const BucketAccess& access, std::string_view key,
                             const proto::Encryption& encryption, KeyUse use);
// Both of them.
S3Result<> check_key_use(const BucketAccess& access, std::string_view key,
                         const proto::Encryption& encryption, KeyUse use);

// What clients are told of a version's encryption. One that was encrypted when it was there already
// (`hamster encrypt -existing`) has no record of it.
S3Result<proto::Encryption> encryption_of(const meta::View& view, const proto::Version& version);
// A named key is shown as an ARN: the one that the client sent, or one in `region`, the bucket's.
void add_encryption_headers(Reply& reply, const RequestHead& head,
                            const proto::Encryption& encryption, std::string_view region);

// Letters, digits and :/_.- as in AWS, not too many, with a name at the end. Pure.
bool is_key_id(std::string_view text);
// The name in the key ring that a KMS key id means: NAME, alias/NAME, or an ARN that ends like
// this. Empty: the cluster's own key, which is called aws/s3. Pure.
std::string_view master_of(std::string_view key_id);
// How that key is spelled where a policy is judged. Pure.
std::string key_in_policies(std::string_view key_id);

}  // namespace hamster::s3::ops
