// Computes the MD5 of large bodies on the thread pool, while the I/O loops read on; and their
// SHA-256, where that comes with it. Several bodies at once cost little more than one
// (crypto/lanes.h), so the bodies of all loops are hashed in batches.
//
// Bytes wait for company. A body is *due* when its reader waits, when it has much waiting, or when
// it is the only one. Then a batch runs at once, and fills its other lanes with what other bodies
// have waiting. So a slow client holds up nobody. A reader waits for company only at the end of its
// body, briefly, and only while it would otherwise queue for the disk. The bytes of a body are
// hashed in order, by one batch at a time.
//
// A slow digest that no kernel does can have a lane too. Its batches are of one body.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "crypto/digest.h"
#include "crypto/lanes.h"
#include "runtime/world.h"

namespace hamster::s3 {

// All bodies of a node that use one kernel. Any thread. It must be owned by a shared_ptr: its jobs
// and lanes keep it alive.
class DigestBatcher : public std::enable_shared_from_this<DigestBatcher> {
  public:
    // A body can always have one piece waiting. It can have more, up to kMostBytes, while all
    // bodies together have less than kSharedBytes. The only body can have half of that, so that its
    // hashing goes on while its reader waits for the disk.
    static constexpr std::size_t kPieceBytes = 256 * 1024;
    static constexpr std::size_t kMostBytes = 10 * kPieceBytes;
    static constexpr std::size_t kSharedBytes = 64 * kPieceBytes;
    // With so much waiting, a body is due. Bodies are read in bursts, as the disk takes them, and
    // this must be more than a burst for them to meet.
    static constexpr std::size_t kDueBytes = 8 * kPieceBytes;
    // With so many bodies hashed and not yet stored, the next one is in no hurry.
    static constexpr std::size_t kDiskQueue = 8;
    static constexpr runtime::Micros kLongestLinger = std::chrono::milliseconds(30);

    // Null: each lane names its digest.
    explicit DigestBatcher(const crypto::LaneKernel* kernel)
        : kernel_(kernel), lanes_(kernel != nullptr ? kernel->lanes : 1) {}

    [[nodiscard]] bool does_sha256() const { return kernel_ != nullptr && kernel_->does_sha256; }
    [[nodiscard]] std::size_t open_bodies();
    // Of all pieces that wait.
    [[nodiscard]] std::size_t memory_bytes();

  private:
    friend class DigestLane;
    struct Body;
    using Batch = std::vector<std::shared_ptr<Body>>;
    enum class Wait : std::uint8_t { kNothing, kRoom, kEnd };

    std::shared_ptr<Body> open(runtime::World* world);
    // True: the reader gets a signal when that has come.
    bool must_wait(Body& body, Wait wait);
    void add(const std::shared_ptr<Body>& body, base::Buffer piece);
    bool may_linger(const Body& body);
    void note_hashed(Body& body);
    void close(const std::shared_ptr<Body>& body);

    void start_job_if_needed(std::unique_lock<std::mutex> lock, runtime::BlockingPool* pool);
    void post_job(runtime::BlockingPool* pool);
    bool hash_batch();
    void give_back(const Batch& batch, std::size_t hashed_bytes);

    // Under mutex_:
    [[nodiscard]] bool has_come(const Body& body, Wait wait) const;
    [[nodiscard]] bool should_wake(const Body& body) const;
    [[nodiscard]] bool is_due(const Body& body) const;
    [[nodiscard]] std::size_t jobs_needed() const;
    Batch take_batch();
    void drop_piece(Body& body);

    const crypto::LaneKernel* const kernel_;
    const std::size_t lanes_;
    std::mutex mutex_;
    std::list<std::shared_ptr<Body>> bodies_;  // those with pieces; first who has waited longest
    std::size_t open_ = 0;                     // bodies, with pieces or without
    std::size_t hashed_ = 0;  // bodies that are open no more, and whose lane still lives
    std::size_t memory_bytes_ = 0;
    std::size_t jobs_ = 0;  // on the pool, running or not
};

// Those of a node.
struct DigestBatchers {
    std::shared_ptr<DigestBatcher> md5 =
        std::make_shared<DigestBatcher>(&crypto::lane_kernel(false));
    std::shared_ptr<DigestBatcher> with_sha256 =
        std::make_shared<DigestBatcher>(&crypto::lane_kernel(true));
    std::shared_ptr<DigestBatcher> single = std::make_shared<DigestBatcher>(nullptr);
};

// One body. It copies what it is given, so callers may reuse their bytes at once, and may destroy
// it in the middle of a body. One loop.
class DigestLane {
  public:
    DigestLane(runtime::World* world, std::shared_ptr<DigestBatcher> batcher);
    // For a batcher without a kernel. It ends with finish_single().
    DigestLane(runtime::World* world, std::shared_ptr<DigestBatcher> batcher,
               crypto::Digest digest);
    DigestLane(const DigestLane&) = delete;
    DigestLane& operator=(const DigestLane&) = delete;
    ~DigestLane();

    // Waits only while this body has no room for another piece.
    runtime::Task<void> update(base::Bytes bytes);
    // Of all that was given. The last call. The lane should live until the body is stored.
    runtime::Task<crypto::LaneDigests> finish();
    runtime::Task<crypto::Digest> finish_single();

  private:
    runtime::Task<void> await_end();

    runtime::Clock* clock_;
    std::shared_ptr<DigestBatcher> batcher_;
    std::shared_ptr<DigestBatcher::Body> body_;
    std::string tail_;  // less than a block: pieces hold whole ones
    std::uint64_t length_ = 0;
};

}  // namespace hamster::s3
