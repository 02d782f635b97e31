// What a bucket allows to everybody, and whether its copy allows more. Users of two stores cannot
// be compared, so what is granted to them is only noted. Any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "meta/view/view.h"
#include "proto/replica.pb.h"

namespace hamster::s3::ops {

// `policy`: empty if there is none. `acl`: without its owner. kInvalid: the policy is not
// understood.
Result<proto::OpenAccess> open_access_in(std::string_view policy, const proto::Acl& acl);
// Without what Block Public Access takes away.
Result<proto::OpenAccess> open_access_of(const meta::View& view, const proto::Bucket& bucket);
// The grants of a version that count, but for those to its owner.
proto::Acl grants_of(const proto::Version& version, const proto::Bucket& bucket,
                     const proto::OpenAccess& open);

struct NamedAccess {
    std::string bucket;
    proto::OpenAccess open;
};
// In what the copy may allow more, for people; empty: in nothing.
std::string wider_access(const NamedAccess& original, const NamedAccess& copy);

}  // namespace hamster::s3::ops
