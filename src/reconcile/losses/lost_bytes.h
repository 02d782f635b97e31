// What import and replication need to know and do about versions that cannot be read. Any loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "keys/key_ring.h"
#include "objects/service.h"
#include "proto/records.pb.h"
#include "reconcile/losses/risk.h"
#include "runtime/task.h"

namespace hamster::reconcile {

struct ReconcileContext;

// Where the bytes of a version come from.
struct OtherCopy {
    // Gives exactly this range of the version, 4 MiB at most. First all is asked for in order, to
    // check it. Then the lost parts are asked for again, to store them.
    std::function<runtime::Task<Result<std::string>>(objects::ByteRange)> fetch;
    runtime::Executor loop;  // on which the tasks of `fetch` run. It is itself called on any
    std::optional<std::uint64_t> only_part_at = {};  // an offset: other parts are left alone
};

// The `version` of a place is its name (meta/schema/origin.h).
class LostBytes {
  public:
    virtual ~LostBytes() = default;
    // One for each place, as `hamster objects` says it. It reads no body. What has been deleted is
    // safe.
    virtual runtime::Task<Result<std::vector<Risk>>> risks_of(std::vector<VersionPlace> places) = 0;
    // Errors as of find_lost().
    virtual runtime::Task<Result<std::vector<objects::ByteRange>>> lost_parts(
        VersionPlace place) = 0;
    // As `hamster put-back`: the version keeps its row, so a lock is no obstacle. kPrecondition: it
    // is not lost, or the copy has other bytes. An error of `fetch` is passed on.
    virtual runtime::Task<Result<void>> put_back(VersionPlace place, OtherCopy copy,
                                                 proto::Caller caller, keys::KeyRing* ring) = 0;
};

// `context` outlives it.
std::unique_ptr<LostBytes> make_lost_bytes(const ReconcileContext* context);

}  // namespace hamster::reconcile
