// https://docs.aws.amazon.com/AmazonS3/latest/userguide/access-control-block-public-access.html#access-control-block-public-access-policy-status
#include "access/public.h"

#include "access/testing/scene.h"

namespace hamster::access {
namespace {

using namespace testing;

bool is_open(std::string_view principal, std::string_view condition,
             std::string_view effect = "Allow") {
    std::string statement = R"({"Action":"s3:PutObject","Resource":"arn:aws:s3:::b/*","Effect":")" +
                            std::string(effect) + R"(","Principal":)" + std::string(principal);
    if (!condition.empty()) statement += R"(,"Condition":)" + std::string(condition);
    return is_public(parsed(around(statement + "}"), PolicyKind::kBucket));
}

TEST(Public, IsWhatAnybodyMayDo) {
    EXPECT_TRUE(is_open(R"("*")", ""));
    EXPECT_TRUE(is_open(R"({"AWS":"*"})", ""));
    EXPECT_TRUE(is_open(R"({"Federated":"graph.facebook.com"})", ""));
    EXPECT_FALSE(is_open(R"("*")", "", "Deny"));
    EXPECT_FALSE(is_open(R"({"AWS":"111122223333"})", ""));
    EXPECT_FALSE(is_open(R"({"Service":"cloudtrail.amazonaws.com"})", ""));
}

TEST(Public, IsNotWhatNeedsAFixedValue) {
    const auto open_if = [](std::string_view condition) { return is_open(R"("*")", condition); };
    EXPECT_FALSE(open_if(R"({"StringEquals":{"aws:SourceAccount":"111122223333"}})"));
    EXPECT_FALSE(open_if(R"({"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::111122223333:user/a"}})"));
    EXPECT_TRUE(open_if(R"({"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::111122223333:user/*"}})"));
    EXPECT_TRUE(open_if(R"({"StringLike":{"aws:userid":"AROLEID:*"}})"));
    EXPECT_TRUE(open_if(R"({"StringEquals":{"aws:userid":"${aws:userid}"}})"));
    EXPECT_TRUE(open_if(R"({"StringEquals":{"aws:userid":["AIDA1","${aws:userid}"]}})"));
    EXPECT_TRUE(open_if(R"({"StringEquals":{"aws:Referer":"https://example.com/"}})"));
    // Requests without the key, or with any other value, meet these.
    EXPECT_TRUE(open_if(R"({"StringNotEquals":{"aws:SourceAccount":"111122223333"}})"));
    EXPECT_TRUE(open_if(R"({"StringEqualsIfExists":{"aws:SourceAccount":"111122223333"}})"));
    EXPECT_TRUE(open_if(R"({"ForAllValues:StringEquals":{"aws:SourceAccount":"111122223333"}})"));
    const std::string point = R"({"StringLike":{"s3:DataAccessPointArn":"arn:aws:s3:us-west-2:)";
    EXPECT_FALSE(open_if(point + R"(123456789012:accesspoint/*"}})"));
    EXPECT_TRUE(open_if(point + R"(*:accesspoint/*"}})"));
}

TEST(Public, IsNotWhatComesFromFewAddresses) {
    const auto open_to = [](std::string_view ranges) {
        return is_open(R"("*")", R"({"IpAddress":{"aws:SourceIp":)" + std::string(ranges) + "}}");
    };
    EXPECT_FALSE(open_to(R"("203.0.113.0/24")"));
    EXPECT_FALSE(open_to(R"(["10.0.0.0/8", "2001:db8::/32"])"));
    EXPECT_TRUE(open_to(R"("0.0.0.0/1")"));
    EXPECT_TRUE(open_to(R"(["10.0.0.0/8", "2001::/31"])"));
}

}  // namespace
}  // namespace hamster::access
