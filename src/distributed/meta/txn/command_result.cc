#include "meta/txn/command_result.h"

#include <utility>

#include "base/assert.h"

namespace hamster::meta {

proto::Answer refuse(proto::Answer::Status status, std::string detail) {
    HAMSTER_ASSERT(status != proto::Answer::OK);
    proto::Answer answer;
    answer.set_status(status);
    answer.set_detail(std::move(detail));
    return answer;
}

}  // namespace hamster::meta
