// The cluster secret and the CA are replaced.
#include <gtest/gtest.h>

#include "meta/schema/level.h"
#include "meta/schema/old_levels.h"
#include "meta/testing/feed_commands.h"
#include "meta/testing/row_rules.h"
#include "meta/testing/scene.h"
#include "meta/view/alerts.h"
#include "meta/view/deleted_keys.h"

namespace hamster::meta {
namespace {

using namespace testing;

const std::string kUser = id16('U', 1);

std::string mark_of_ca(const std::string& certificate) {
    return crypto::sha256(base::as_bytes(certificate));
}

class Rotations : public ::testing::Test {
  protected:
    Rotations() {
        Command found;
        found.mutable_found_cluster()->mutable_info()->set_cluster_id(id16('C', 1));
        EXPECT_EQ(replica_.status(found), Answer::OK);
        EXPECT_EQ(replica_.status(found_trust()), Answer::OK);
        EXPECT_EQ(replica_.status(put_token(2)), Answer::OK);
        EXPECT_EQ(replica_.status(admit_node(2, node(2))), Answer::OK);
        EXPECT_EQ(replica_.status(put_user(kUser, "ada")), Answer::OK);
        EXPECT_EQ(replica_.status(put_credential(kUser, "A", "a")), Answer::OK);
        EXPECT_EQ(replica_.status(put_credential(kUser, "B", "b")), Answer::OK);
        EXPECT_EQ(replica_.status(put_master_key("m", 1)), Answer::OK);
    }
    void TearDown() override { EXPECT_EQ(flaw_of_rows(replica_.store()), ""); }
    std::optional<proto::Rotation> rotation() { return *replica_.view().rotation(); }
    std::uint32_t number() { return replica_.view().cluster_secret()->number(); }
    // What a rotation has yet to seal anew, as "sealed b".
    std::string left() {
        std::string out;
        for (const auto& secret : *replica_.view().old_secrets(*rotation())) {
            out += (out.empty() ? "" : " ") + secret.sealed;
        }
        return out;
    }
    BareReplica replica_;
};

TEST_F(Rotations, OfTheSecretEndWhenNothingIsLeftUnderTheOldOne) {
    ASSERT_EQ(replica_.status(begin_secret(1, 2)), Answer::OK);
    EXPECT_EQ(replica_.status(begin_secret(1, 3)), Answer::ROTATION_CHANGED);
    EXPECT_EQ(replica_.status(begin_ca("next")), Answer::ROTATION_CHANGED);
    EXPECT_EQ(replica_.status(put_credential(kUser, "C", "c")), Answer::OK);
    EXPECT_EQ(replica_.status(reseal_secrets({})), Answer::ROTATION_CHANGED);
    EXPECT_EQ(replica_.status(advance_rotation(secret_mark(2), {1})), Answer::INVALID_REQUEST);
    EXPECT_EQ(replica_.status(advance_rotation(secret_mark(3), {1, 2})), Answer::ROTATION_CHANGED);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::OK);
    EXPECT_EQ(number(), 1U);
    EXPECT_EQ(rotation()->other(), secret_mark(1));
    EXPECT_EQ(replica_.status(advance_rotation(secret_mark(1), {1, 2})), Answer::ROTATION_CHANGED);

    // A node that does not know of the rotation yet.
    EXPECT_EQ(replica_.status(put_credential(kUser, "D", "d")), Answer::SECRET_CHANGED);
    EXPECT_EQ(replica_.status(put_master_key("m", 2)), Answer::SECRET_CHANGED);
    EXPECT_EQ(replica_.status(put_credential(kUser, "D", "d", 1)), Answer::OK);

    EXPECT_EQ(left(), "sealed a b c sealed");
    ASSERT_EQ(replica_.status(reseal_secrets({{"sealed", "SEALED"}, {"a", "A"}, {"c", "C"}})),
              Answer::OK);
    EXPECT_EQ(left(), "b c sealed");
    EXPECT_EQ(rotation()->resealed(), 2U);
    // One was changed meanwhile: it is passed, whatever the command says of what was there.
    ASSERT_EQ(replica_.status(put_credential(kUser, "B", "later", 1)), Answer::OK);
    ASSERT_EQ(replica_.status(reseal_secrets({{"b", "B"}, {"c", "C"}, {"sealed", "SEALED"}})),
              Answer::OK);
    EXPECT_FALSE(rotation());
    EXPECT_EQ((*replica_.view().credential("A"))->sealed_secret(), "A");
    EXPECT_EQ((*replica_.view().credential("B"))->sealed_secret(), "later");
    EXPECT_EQ((*replica_.view().trust())->sealed_ca_key(), "SEALED");
    EXPECT_EQ(replica_.status(begin_secret(1, 3)), Answer::SECRET_CHANGED);
    EXPECT_EQ(replica_.status(begin_secret(2, 3)), Answer::OK);
}

TEST_F(Rotations, ResealTheSecretsOfDeletedKeys) {
    const auto remove = [this](const std::string& id) {
        Command command;
        command.mutable_delete_credential()->set_access_key_id(id);
        EXPECT_EQ(replica_.status(command), Answer::OK);
    };
    ASSERT_EQ(replica_.status(put_credential(kUser, "C", "c")), Answer::OK);
    remove("C");  // below the level, nothing is left of it
    ASSERT_EQ(replica_.status(raise_level(kRemembersDeletedKeysFrom, {1, 2})), Answer::OK);
    remove("A");
    ASSERT_EQ(replica_.status(begin_secret(1, 2)), Answer::OK);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::OK);
    ASSERT_EQ(replica_.status(reseal_secrets({{"sealed", "SEALED"}})), Answer::OK);
    remove("B");
    EXPECT_EQ(left(), "a b sealed");
    ASSERT_EQ(replica_.status(reseal_secrets({{"a", "A"}, {"b", "B"}, {"sealed", "SEALED"}})),
              Answer::OK);
    EXPECT_FALSE(rotation());
    EXPECT_EQ(deleted_keys(replica_.view(), "B").value().at(0).sealed_secret(), "B");
}

TEST_F(Rotations, ResealTheSecretsOfProviders) {
    const auto put = [this](const std::string& sealed, std::uint32_t secret) {
        Command command = put_entity(proto::Entity::PROVIDER, id16('P', 1), "login");
        proto::ChangeAccess& change = *command.mutable_change_access();
        change.set_revision(*replica_.view().access_revision());
        change.mutable_put()->mutable_sign_in()->set_sealed_secret(sealed);
        change.mutable_put()->mutable_sign_in()->set_secret(secret);
        return replica_.status(command);
    };
    ASSERT_EQ(replica_.status(raise_level(kHasConsoleFrom, {1, 2})), Answer::OK);
    ASSERT_EQ(put("p", 0), Answer::OK);
    ASSERT_EQ(replica_.status(begin_secret(1, 2)), Answer::OK);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::OK);
    EXPECT_EQ(put("other", 0), Answer::SECRET_CHANGED);
    EXPECT_EQ(put("p", 0), Answer::OK);  // something else about it has changed
    EXPECT_EQ(left(), "sealed p a b sealed");
    ASSERT_EQ(replica_.status(reseal_secrets({{"sealed", "SEALED"}, {"p", "P"}})), Answer::OK);
    EXPECT_EQ(left(), "a b sealed");
    EXPECT_EQ(put("p", 0), Answer::SECRET_CHANGED);  // it was planned before its row was passed
    EXPECT_EQ(put("P", 1), Answer::OK);
}

TEST_F(Rotations, ResealTheUrlsOfAlerts) {
    ASSERT_EQ(replica_.status(raise_level(kStoresAlertsFrom, {1, 2})), Answer::OK);
    ASSERT_EQ(replica_.status(put_alert("chat", "x")), Answer::OK);
    ASSERT_EQ(replica_.status(put_alert("phone", "y")), Answer::OK);
    ASSERT_EQ(replica_.status(begin_secret(1, 2)), Answer::OK);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::OK);
    EXPECT_EQ(replica_.status(put_alert("mail", "z")), Answer::SECRET_CHANGED);
    ASSERT_EQ(replica_.status(put_alert("mail", "z", "", 1)), Answer::OK);
    EXPECT_EQ(left(), "sealed a b x y sealed");
    ASSERT_EQ(
        replica_.status(reseal_secrets({{"sealed", "SEALED"}, {"a", "A"}, {"b", "B"}, {"x", "X"}})),
        Answer::OK);
    EXPECT_EQ(left(), "x y sealed") << "the row is passed as a whole";
    ASSERT_EQ(replica_.status(reseal_secrets({{"x", "X"}, {"y", "Y"}, {"sealed", "SEALED"}})),
              Answer::OK);
    EXPECT_FALSE(rotation());
    EXPECT_EQ(alert_destinations(replica_.view()).value().destinations(2).sealed_secrets(), "Y");
}

TEST_F(Rotations, GetAnotherSecretWhenNobodyHasTheNextOne) {
    ASSERT_EQ(replica_.status(begin_secret(1, 2)), Answer::OK);
    EXPECT_EQ(replica_.status(begin_secret(1, 3, 4)), Answer::ROTATION_CHANGED);
    ASSERT_EQ(replica_.status(begin_secret(1, 3, 2)), Answer::OK);
    EXPECT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::ROTATION_CHANGED);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(3), {1, 2})), Answer::OK);
    EXPECT_EQ(replica_.status(begin_secret(1, 4, 1)), Answer::ROTATION_CHANGED) << "it is in use";
}

TEST_F(Rotations, SkipUnreadableRows) {
    ASSERT_EQ(replica_.status(begin_secret(1, 2)), Answer::OK);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::OK);
    const auto batch = replica_.store().batch();
    batch->put(credential_row("A"), "\xFF");
    ASSERT_TRUE(replica_.store().write(*batch));
    ASSERT_EQ(replica_.status(reseal_secrets({{"sealed", "SEALED"}, {"b", "B"}})), Answer::OK);
    EXPECT_FALSE(rotation());
    EXPECT_EQ(replica_.view().contradictions()->count, 1U);
    batch->clear();
    batch->erase(credential_row("A"));
    ASSERT_TRUE(replica_.store().write(*batch));
}

TEST_F(Rotations, GoThroughMoreRowsThanOneCommandMay) {
    for (std::size_t i = 0; i < 2 * kMaxResealedRows; ++i) {
        const std::string id = "K" + std::to_string(i);
        ASSERT_EQ(replica_.status(put_credential(kUser, id, id)), Answer::OK);
    }
    ASSERT_EQ(replica_.status(begin_secret(1, 2)), Answer::OK);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::OK);
    int commands = 0;
    while (rotation() && ++commands < 10) {
        std::map<std::string, std::string> resealed;
        for (const auto& secret : *replica_.view().old_secrets(*rotation())) {
            resealed[secret.sealed] = "+" + secret.sealed.substr(1);
        }
        ASSERT_EQ(replica_.status(reseal_secrets(resealed)), Answer::OK);
        ASSERT_EQ(flaw_of_rows(replica_.store()), "");
    }
    EXPECT_EQ(commands, 3);
}

TEST_F(Rotations, OfTheCaEndWhenAllShowCertificatesOfTheNewOne) {
    EXPECT_EQ(replica_.status(begin_ca("certificate")), Answer::INVALID_REQUEST) << "the same";
    EXPECT_EQ(replica_.status(begin_ca("next", 1)), Answer::SECRET_CHANGED);
    ASSERT_EQ(replica_.status(begin_ca("next")), Answer::OK);
    EXPECT_EQ(replica_.status(begin_secret(1, 2)), Answer::ROTATION_CHANGED);
    EXPECT_EQ((*replica_.view().trust())->ca_certificate(), "certificate");
    ASSERT_EQ(replica_.status(advance_rotation(mark_of_ca("next"), {1, 2})), Answer::OK);
    EXPECT_EQ((*replica_.view().trust())->ca_certificate(), "next");
    EXPECT_EQ((*replica_.view().trust())->sealed_ca_key(), "key of next");
    EXPECT_EQ(rotation()->ca_certificate(), "certificate");
    EXPECT_EQ(rotation()->sealed_ca_key(), "");
    // Who has joined since has its part to do, too.
    ASSERT_EQ(replica_.status(put_token(3)), Answer::OK);
    ASSERT_EQ(replica_.status(admit_node(3, node(3))), Answer::OK);
    const std::string old = mark_of_ca("certificate");
    EXPECT_EQ(replica_.status(advance_rotation(old, {1, 2})), Answer::INVALID_REQUEST);
    ASSERT_EQ(replica_.status(advance_rotation(old, {1, 2, 3})), Answer::OK);
    EXPECT_FALSE(rotation());
    EXPECT_EQ((*replica_.view().trust())->founder(), node_id(1));
}

TEST_F(Rotations, OfASecretThatWasInTheClearLeaveTheCaToBeReplaced) {
    proto::Command command = begin_secret(1, 2);
    command.mutable_begin_rotation()->set_was_clear(true);
    EXPECT_EQ(level_needed_by(command), kReplacesClearKeysFrom);
    ASSERT_EQ(replica_.status(command), Answer::OK);
    ASSERT_EQ(replica_.status(advance_rotation(secret_mark(2), {1, 2})), Answer::OK);
    ASSERT_EQ(replica_.status(reseal_secrets({{"sealed", "SEALED"}, {"a", "A"}, {"b", "B"}})),
              Answer::OK);
    EXPECT_FALSE(rotation());
    EXPECT_TRUE((*replica_.view().trust())->was_clear());
    ASSERT_EQ(replica_.status(begin_ca("next", 1)), Answer::OK);
    EXPECT_FALSE((*replica_.view().trust())->was_clear());
}

TEST_F(Rotations, NeedLevelSix) {
    EXPECT_EQ(level_needed_by(begin_secret(1, 2)), kRotatesFrom);
    EXPECT_EQ(level_needed_by(advance_rotation("x", {})), kRotatesFrom);
    EXPECT_EQ(level_needed_by(reseal_secrets({})), kRotatesFrom);
    EXPECT_EQ(level_needed_by(put_credential(kUser, "A", "a")), kFirstLevel);
    EXPECT_EQ(level_needed_by(put_credential(kUser, "A", "a", 1)), kRotatesFrom);
}

}  // namespace
}  // namespace hamster::meta
