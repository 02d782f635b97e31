#include "cluster/rotation/ca_policy.h"

#include <gtest/gtest.h>

namespace hamster::cluster {
namespace {

class CaPolicy : public ::testing::Test {
  protected:
    static constexpr std::uint64_t kNowMs = 1'800'000'000'000;

    std::string make(std::uint64_t at_ms) {
        const auto cluster = base::ClusterId::from_bytes(std::string(16, 'c')).value();
        return crypto::Issuer::found(&keys_, cluster, at_ms).ca().certificate().der();
    }
    static proto::Trust naming(const std::string& ca) {
        proto::Trust trust;
        trust.set_ca_certificate(ca);
        return trust;
    }
    static proto::Rotation with(const std::string& second, bool is_in_use) {
        proto::Rotation rotation;
        rotation.set_what(proto::Rotation::CA);
        rotation.set_ca_certificate(second);
        rotation.set_is_in_use(is_in_use);
        return rotation;
    }

    crypto::OsKeySource keys_;
    const std::string a_ = make(kNowMs);
    const std::string b_ = make(kNowMs + 1000);
    const std::string c_ = make(kNowMs + 2000);
};

TEST_F(CaPolicy, ARotationIsFollowedWhateverTheDates) {
    for (const std::string& next : {a_, c_}) {
        EXPECT_EQ(wanted_cas({b_, ""}, naming(b_), with(next, false)), (TrustedCas{b_, next}));
        EXPECT_EQ(wanted_cas({b_, next}, naming(next), with(b_, true)), (TrustedCas{next, b_}));
        EXPECT_EQ(wanted_cas({next, b_}, naming(next), std::nullopt), (TrustedCas{next, ""}));
    }
}

TEST_F(CaPolicy, TheCaOfRecoveredMetadataIsNotTrustedAgain) {
    EXPECT_TRUE(is_ca_outdated({b_, ""}, naming(a_), std::nullopt));
    EXPECT_EQ(wanted_cas({b_, ""}, naming(a_), std::nullopt), (TrustedCas{b_, ""}));
    EXPECT_EQ(wanted_cas({b_, ""}, naming(a_), with(c_, false)), (TrustedCas{b_, c_}));
    EXPECT_EQ(wanted_cas({c_, b_}, naming(a_), with(c_, false)), (TrustedCas{c_, b_}));
    EXPECT_EQ(wanted_cas({b_, c_}, naming(c_), with(a_, true)), (TrustedCas{c_, b_}));
    EXPECT_EQ(wanted_cas({c_, b_}, naming(c_), with(a_, true)), (TrustedCas{c_, b_}));
}

TEST_F(CaPolicy, TheCaOfARecoveredRotationIsNotTrustedAgain) {
    const TrustedCas has{c_, ""};
    EXPECT_TRUE(is_next_ca_outdated(has, naming(a_), with(b_, false)));
    EXPECT_FALSE(is_next_ca_outdated(has, naming(a_), with(c_, false)));
    EXPECT_EQ(wanted_cas(has, naming(a_), with(b_, false)), has);
    EXPECT_EQ(wanted_cas(has, naming(b_), with(a_, true)), has);
}

TEST_F(CaPolicy, TheCaOfArchivedFilesGivesWay) {
    EXPECT_EQ(wanted_cas({a_, ""}, naming(b_), std::nullopt), (TrustedCas{b_, ""}));
}

TEST_F(CaPolicy, TheNextCaIsNewerAlthoughTheClockWentBack) {
    const std::string next = make(next_ca_ms({b_, ""}, naming(a_), kNowMs - 5000));
    EXPECT_FALSE(is_ca_outdated({b_, ""}, naming(next), std::nullopt));
    EXPECT_TRUE(is_ca_outdated({next, ""}, naming(b_), std::nullopt));
}

}  // namespace
}  // namespace hamster::cluster
