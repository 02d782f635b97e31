// What the operator can do about a lost version (lost_version.h): put it back from a file
// (put_back.h), or accept the loss. Once a loss is accepted, nothing waits for its blobs, but all
// their shards are kept. If enough shards turn up again, the blob is marked as found and is
// repaired like any other. Control loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "crypto/key.h"
#include "reconcile/context.h"
#include "reconcile/losses/risk.h"
#include "reconcile/pass.h"
#include "reconcile/report.h"
#include "runtime/sync.h"

namespace hamster::reconcile {

struct Remains;

// How far a file is that is being put back.
struct PutBackStep {
    std::uint64_t session = 0;
    objects::ByteRange wanted;  // of the file, next; empty: nothing yet, ask again
    bool is_checked = false;    // all of the file matches
    bool is_done = false;
    Backlog put;  // so far
};

class Losses {
  public:
    explicit Losses(const ReconcileContext* context) : context_(context) {}

    // When that was done; it may have been before. Errors as of find_lost().
    runtime::Task<Result<std::uint64_t>> accept(VersionPlace place, meta::Group* through = nullptr);

    // Errors as of find_lost() and PartCheck::run(); each of them ends the session.
    runtime::Task<Result<PutBackStep>> begin_put_back(VersionPlace place, std::uint64_t file_bytes,
                                                      std::optional<crypto::Key256> clients,
                                                      proto::Caller caller = {});
    // With the piece that was wanted, if one was.
    runtime::Task<Result<PutBackStep>> go_on(std::uint64_t session, std::uint64_t offset,
                                             std::string bytes);

    // Looks again and again at the blobs whose loss is accepted, if this node is the first that is
    // up.
    [[nodiscard]] jobs::Spec job();

  private:
    struct Session;
    runtime::Task<void> work(std::shared_ptr<Session> session);
    jobs::Step step(jobs::Job* job);
    runtime::Task<Result<void>> look_at_next();
    runtime::Task<Result<bool>> note_if_found(meta::View view, const Remains* remains);
    runtime::Task<void> hasten_repair(const Remains* remains);

    const ReconcileContext* context_;
    Pass pass_{context_};
    std::map<std::uint64_t, std::shared_ptr<Session>> sessions_;
    std::uint64_t begun_ = 0;
    std::optional<base::BlobId> looked_at_;  // last
    // Enough shards are there, and do not read. Forgotten now and then; bounded.
    std::set<base::BlobId> damaged_;
    runtime::Time damaged_since_{};
};

}  // namespace hamster::reconcile
