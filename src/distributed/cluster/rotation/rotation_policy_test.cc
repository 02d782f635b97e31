#include "cluster/rotation/rotation_policy.h"

#include <gtest/gtest.h>

namespace hamster::cluster {
namespace {

using proto::ClusterStatus;
using proto::Rotation;
using Names = std::vector<std::string>;

void add(ClusterStatus* status, const std::string& name, const std::string& ready_for,
         bool is_up = true) {
    ClusterStatus::Member& member = *status->add_members();
    member.mutable_node()->set_name(name);
    member.mutable_health()->set_ready_for(ready_for);
    member.set_is_reachable(is_up);
}

Rotation rotation(Rotation::What what, bool is_in_use = false) {
    Rotation out;
    out.set_what(what);
    out.set_other("next");
    out.set_is_in_use(is_in_use);
    return out;
}

TEST(RotationPolicy, EveryMemberMustBeThereAndReady) {
    ClusterStatus status;
    add(&status, "n2", "next");
    add(&status, "n1", "next");
    EXPECT_TRUE(waits_for(rotation(Rotation::SECRET), status).empty());
    add(&status, "n4", "one before");
    add(&status, "n3", "next", false);  // what it said before it went down does not count
    EXPECT_EQ(waits_for(rotation(Rotation::SECRET), status), (Names{"n3, which is down", "n4"}));
    EXPECT_EQ(waits_for(rotation(Rotation::CA, true), status), (Names{"n3, which is down", "n4"}));
    EXPECT_TRUE(waits_for(rotation(Rotation::SECRET, true), status).empty());
}

TEST(RotationPolicy, PeopleAreToldWhoIsMissing) {
    ClusterStatus status;
    add(&status, "n1", "");
    add_rotation(rotation(Rotation::CA), &status);
    EXPECT_EQ(status.rotation().waits_for(0), "n1");
    EXPECT_TRUE(status.notes().empty()) << "it takes a moment";
    add(&status, "n2", "next", false);
    add_rotation(rotation(Rotation::CA), &status);
    ASSERT_EQ(status.notes_size(), 1);
    EXPECT_EQ(status.notes(0),
              "the CA is being replaced, which waits for n2: start it, or remove it if lost for "
              "good");
}

}  // namespace
}  // namespace hamster::cluster
