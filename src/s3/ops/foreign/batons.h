// The receiver's side of batons: of two senders that claim to be one cluster, it takes only one.
// docs/formats/replicas.md. `user` is the id of the user who sends. Any loop.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "meta/group.h"

namespace hamster::s3::ops {

runtime::Task<Result<proto::BatonAnswer>> take_baton(meta::Group* metadata, std::string user,
                                                     proto::BatonOffer offer);

// Whether a request that shows this baton must be refused. Never one that shows none.
Result<bool> is_baton_outdated(const meta::View& view, std::string_view user,
                               const proto::Baton& shown);

// Changes whenever this store may have lost, without a recovery, what the user had sent. 0: never.
Result<std::uint64_t> last_setback(const meta::View& view, std::string_view user);

}  // namespace hamster::s3::ops
