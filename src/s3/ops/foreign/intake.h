// Stores versions that come from another store: those of an import, and replicas. It judges what
// they say about themselves as it would a client's headers, verifies their bytes, and commits them.
// Who may do that is the caller's question. One loop; calls may overlap.
//
// Every call can be repeated. An error for which is_passing() holds may go away by itself.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/ids.h"
#include "objects/service.h"
#include "s3/front/context.h"
#include "s3/front/digest_lane.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

struct ForeignVersion {
    std::string key = {};
    proto::Foreign foreign = {};
    // Only these count: delete_marker, size, headers, retention, legal_hold, and kind and key_id of
    // encryption. What was encrypted is encrypted here too: under the named key if there is one of
    // that name, else under the cluster's own. The rest is as the bucket says.
    proto::Version version = {};
};

// Exactly `size` bytes must come from the source.
struct ForeignBody {
    objects::BodySource* source = nullptr;  // outlives the call; may be null if `size` is 0
    std::uint64_t size = 0;
    std::string md5 = {};           // 16 bytes that they must have; empty: not known
    proto::Checksum checksum = {};  // its algorithm is computed; with a value they must have that
    // Of a version under a client's key. The source has the encrypted bytes, which are more than
    // `size`. Only their MD5 can be verified.
    proto::Seal seal = {};
    std::string sealed_md5 = {};
};

struct Taken {
    enum class Result : std::uint8_t {
        kStored,
        kUpdated,    // it was here, and its tags or locks have followed
        kUnchanged,  // it was here
        kMissing,    // only of follow(): it is not here
        kDiffers,    // another version has its id here, and stays
    };
    Result result = Result::kStored;
    std::string note = {};  // for people: what is not as it is there
};

// Of a version that comes in parts. No client can add to it.
struct ForeignUpload {
    std::string id = {};
    std::vector<proto::Part> parts = {};  // that are here already, ascending
};

// No quorum, a full disk, a node that stops, a source that broke off.
bool is_passing(const S3Error& error);

class Intake {
  public:
    // `context` outlives it. Its commands name `caller`. Versions belong to the bucket's owner.
    // Another bucket of this name, made later, is NoSuchBucket.
    Intake(Context* context, std::string bucket, const base::BucketId& id, proto::Caller caller);

    // From now on the MD5s of large bodies are computed together, while they are read on.
    void hash_in_batches() { md5s_ = std::make_shared<DigestBatcher>(&crypto::lane_kernel(false)); }

    // Lets the tags and locks of a version follow, if it is here. Nothing is proposed if they are
    // the same and it has no `as_of`. kMissing also for an imported null version that is to be
    // replaced.
    runtime::Task<S3Result<Taken>> follow(ForeignVersion version);
    // A marker, or an object that was no multipart upload and has at most 5 GiB. If it turns out
    // to be here, as follow().
    runtime::Task<S3Result<Taken>> put(ForeignVersion version, ForeignBody body);

    // The upload that an earlier attempt has begun for this version, or a new one.
    runtime::Task<S3Result<ForeignUpload>> begin(ForeignVersion version);
    // Answers the part as it is stored: with its MD5 and its checksum.
    runtime::Task<S3Result<proto::Part>> put_part(std::string key, std::string upload,
                                                  std::uint32_t number, ForeignBody body);
    // `parts`: number and md5 of each. Unless the error is passing, the upload is gone afterwards.
    runtime::Task<S3Result<Taken>> complete(ForeignVersion version, std::string upload,
                                            std::vector<proto::Part> parts);
    runtime::Task<S3Result<>> abort(std::string key, std::string upload);

  private:
    Context* context_;
    std::string bucket_;
    base::BucketId id_;
    proto::Caller caller_;
    std::shared_ptr<DigestBatcher> md5s_;  // may be null
};

}  // namespace hamster::s3::ops
