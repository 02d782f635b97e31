// Every operator, and what the request may lack.
// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html
#include "access/condition.h"

#include "access/testing/scene.h"

namespace hamster::access {
namespace {

using namespace testing;

Condition condition(const std::string& op, const std::string& key, const std::string& values) {
    const Policy policy =
        parsed(around(R"({"Effect":"Allow","Action":"*","Resource":"*","Condition":{")" + op +
                      R"(":{")" + key + "\":" + values + "}}}"),
               PolicyKind::kIdentity);
    return policy.statements.empty() ? Condition{} : policy.statements[0].conditions.at(0);
}

// Whether an Allow with {op: {"x:y": values}} holds for a request whose x:y is `actual`.
bool meets(const std::string& op, const std::string& values, std::vector<std::string> actual,
           Effect effect = Effect::kAllow) {
    KnownFacts facts;
    facts.set("aws:username", {"alice"});
    facts.set("aws:tagkeys", {"a", "b"});
    if (!actual.empty()) facts.set("x:y", std::move(actual));
    return holds(condition(op, "X:y", values), effect, facts);
}

TEST(Conditions, CompareTexts) {
    EXPECT_TRUE(meets("StringEquals", R"(["a", "b"])", {"b"}));
    EXPECT_FALSE(meets("StringEquals", R"("a")", {"A"}));
    EXPECT_FALSE(meets("StringEquals", R"("a*")", {"ab"}));
    EXPECT_TRUE(meets("StringEquals", R"("a*")", {"a*"}));
    EXPECT_TRUE(meets("stringequals", R"("10")", {"10"}));
    EXPECT_TRUE(meets("StringEquals", "10", {"10"}));
    EXPECT_FALSE(meets("StringNotEquals", R"(["a", "b"])", {"b"}));
    EXPECT_TRUE(meets("StringNotEquals", R"(["a", "b"])", {"c"}));
    EXPECT_TRUE(meets("StringEqualsIgnoreCase", R"("JohnDoe")", {"johndoe"}));
    EXPECT_FALSE(meets("StringNotEqualsIgnoreCase", R"("JohnDoe")", {"johndoe"}));
    EXPECT_TRUE(meets("StringLike", R"("home/*/a?c")", {"home/x/y/abc"}));
    EXPECT_FALSE(meets("StringLike", R"("home/*/a?c")", {"home/abc"}));
    EXPECT_TRUE(meets("StringLike", R"("")", {""}));
    EXPECT_TRUE(meets("StringLike", R"("?")", {"\xC3\xA4"}));  // one character, two bytes
    EXPECT_FALSE(meets("StringNotLike", R"("*")", {"anything"}));
}

TEST(Conditions, ReplaceVariables) {
    EXPECT_TRUE(meets("StringEquals", R"("${aws:username}")", {"alice"}));
    EXPECT_TRUE(meets("StringLike", R"("${AWS:UserName}/*")", {"alice/x"}));
    EXPECT_FALSE(meets("StringLike", R"("${aws:username}/*")", {"bob/x"}));
    EXPECT_TRUE(meets("StringLike", R"("a${*}b${?}${$}*")", {"a*b?$c"}));
    EXPECT_FALSE(meets("StringLike", R"("a${*}b")", {"axb"}));
    EXPECT_TRUE(meets("StringEquals", R"("${aws:userid, 'anonymous'}")", {"anonymous"}));
    EXPECT_TRUE(meets("StringEquals", R"("${aws:userid, ''}")", {""}));
    // A variable without a value matches nothing, and a key with several values is none.
    EXPECT_FALSE(meets("StringLike", R"("${aws:userid}*")", {"x"}));
    EXPECT_FALSE(meets("StringLike", R"("${aws:tagkeys}*")", {"a"}));
    EXPECT_FALSE(meets("StringNotLike", R"("${aws:userid}*")", {"x"}, Effect::kAllow));
    EXPECT_TRUE(meets("StringNotLike", R"("${aws:userid}*")", {"x"}, Effect::kDeny));
}

TEST(Conditions, CompareNumbers) {
    EXPECT_TRUE(meets("NumericEquals", "10", {"10.0"}));
    EXPECT_TRUE(meets("NumericNotEquals", "[10, 11]", {"12"}));
    EXPECT_TRUE(meets("NumericLessThan", "10", {"9.5"}));
    EXPECT_FALSE(meets("NumericLessThan", "10", {"10"}));
    EXPECT_TRUE(meets("NumericLessThanEquals", R"("10")", {"10"}));
    EXPECT_TRUE(meets("NumericGreaterThan", "-2", {"-1"}));
    EXPECT_TRUE(meets("NumericGreaterThanEquals", "10", {"10"}));
    // What is no number opens nothing.
    EXPECT_FALSE(meets("NumericNotEquals", "10", {"many"}, Effect::kAllow));
    EXPECT_TRUE(meets("NumericGreaterThan", "10", {"many"}, Effect::kDeny));
}

TEST(Conditions, CompareDates) {
    EXPECT_TRUE(meets("DateEquals", R"("2026-11-22T14:43:50Z")", {"2026-11-22T15:43:50+01:00"}));
    EXPECT_TRUE(meets("DateEquals", R"("1795358630")", {"2026-11-22T14:43:50Z"}));
    EXPECT_TRUE(meets("DateNotEquals", R"("2026")", {"2026-01-01T00:00:00.001Z"}));
    EXPECT_TRUE(meets("DateEquals", R"("2026-01")", {"2026-01-01T00:00Z"}));
    EXPECT_TRUE(meets("DateLessThan", R"("2026-11-22T14:43:50Z")", {"2026-11-22T14:43:49.999Z"}));
    EXPECT_TRUE(meets("DateLessThanEquals", R"("2026-11-22")", {"2026-11-22"}));
    EXPECT_FALSE(meets("DateGreaterThan", R"("2026-11-22")", {"2026-11-22"}));
    EXPECT_TRUE(meets("DateGreaterThanEquals", R"("1969-12-31")", {"0"}));
    EXPECT_FALSE(meets("DateLessThan", R"("2026-11-22")", {"yesterday"}));
}

TEST(Conditions, CompareTruthBytesAndAddresses) {
    EXPECT_TRUE(meets("Bool", "true", {"true"}));
    EXPECT_FALSE(meets("Bool", R"("false")", {"true"}));
    EXPECT_TRUE(
        meets("BinaryEquals", R"("QmluYXJ5VmFsdWVJbkJhc2U2NA==")", {"BinaryValueInBase64"}));
    EXPECT_FALSE(meets("BinaryEquals", R"("QmluYXJ5VmFsdWVJbkJhc2U2NA==")", {"x"}));

    const std::string ranges = R"(["203.0.113.0/24", "2001:DB8:1234:5678::/64"])";
    EXPECT_TRUE(meets("IpAddress", ranges, {"203.0.113.255"}));
    EXPECT_FALSE(meets("IpAddress", ranges, {"203.0.114.0"}));
    EXPECT_TRUE(meets("IpAddress", ranges, {"2001:db8:1234:5678:ffff::1"}));
    EXPECT_TRUE(meets("IpAddress", ranges, {"::ffff:203.0.113.7"}));
    EXPECT_FALSE(meets("IpAddress", R"("::/0")", {"203.0.113.7"}));
    EXPECT_TRUE(meets("IpAddress", R"("203.0.113.128/25")", {"203.0.113.200"}));
    EXPECT_FALSE(meets("IpAddress", R"("203.0.113.128/25")", {"203.0.113.127"}));
    EXPECT_TRUE(meets("IpAddress", R"("203.0.113.7")", {"203.0.113.7"}));
    EXPECT_FALSE(meets("NotIpAddress", ranges, {"203.0.113.7"}));
    EXPECT_TRUE(meets("NotIpAddress", ranges, {"198.51.100.1"}));
}

TEST(Conditions, CompareEachPartOfAnArn) {
    const std::string pattern = R"("arn:aws:someservice:*:111122223333:finance/*")";
    const std::string tricky =
        "arn:aws:someservice:us-east-2:999999999999:store/abc:111122223333:finance/document.txt";
    EXPECT_TRUE(meets("StringLike", pattern, {tricky}));
    EXPECT_FALSE(meets("ArnLike", pattern, {tricky}));
    EXPECT_FALSE(meets("ArnEquals", pattern, {tricky}));
    EXPECT_TRUE(meets("ArnNotLike", pattern, {tricky}));
    EXPECT_TRUE(meets("ArnEquals", pattern, {"arn:aws:someservice:x:111122223333:finance/a:b"}));
    EXPECT_FALSE(meets("ArnLike", R"("*")", {"alice"}));
    EXPECT_FALSE(meets("ArnLike", R"("arn:aws:s3?::b")", {"arn:aws:s3:::b"}));
}

TEST(Conditions, WithoutTheKey) {
    EXPECT_FALSE(meets("StringEquals", R"("a")", {}));
    EXPECT_TRUE(meets("StringNotEquals", R"("a")", {}));
    EXPECT_TRUE(meets("NotIpAddress", R"("10.0.0.0/8")", {}));
    EXPECT_TRUE(meets("StringEqualsIfExists", R"("a")", {}));
    EXPECT_FALSE(meets("StringEqualsIfExists", R"("a")", {"b"}));
    EXPECT_TRUE(meets("BoolIfExists", "true", {}));
    EXPECT_TRUE(meets("Null", "true", {}));
    EXPECT_FALSE(meets("Null", "true", {"a"}));
    EXPECT_TRUE(meets("Null", "false", {"a"}));
}

// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-single-vs-multi-valued-context-keys.html
TEST(Conditions, WithSeveralValues) {
    const std::string known = R"(["PostDateTime", "Message", "Tags"])";
    EXPECT_TRUE(meets("ForAllValues:StringLike", known, {"PostDateTime", "Message"}));
    EXPECT_FALSE(meets("ForAllValues:StringLike", known, {"PostDateTime", "UserName"}));
    EXPECT_TRUE(meets("ForAllValues:StringLike", known, {}));
    EXPECT_TRUE(meets("ForAnyValue:StringLike", known, {"UserName", "Tags"}));
    EXPECT_FALSE(meets("ForAnyValue:StringLike", known, {"UserName"}));
    EXPECT_FALSE(meets("ForAnyValue:StringLike", known, {}));
    EXPECT_FALSE(meets("ForAnyValue:StringNotLike", known, {}));
    EXPECT_TRUE(meets("ForAnyValue:StringNotLike", known, {"Tags", "UserName"}));
    EXPECT_FALSE(meets("ForAllValues:StringNotLike", known, {"Tags", "UserName"}));
    // Without a quantifier, all must speak for an Allow and one suffices for a Deny.
    EXPECT_FALSE(meets("StringLike", known, {"Tags", "UserName"}, Effect::kAllow));
    EXPECT_TRUE(meets("StringLike", known, {"Tags", "UserName"}, Effect::kDeny));
}

}  // namespace
}  // namespace hamster::access
