// Documents that are policies, and what is said to those that are not.
#include "access/policy.h"

#include "access/testing/scene.h"

namespace hamster::access {
namespace {

using namespace testing;

PolicyError refused(std::string_view json, PolicyKind kind) {
    auto policy = parse_policy(json, kind);
    EXPECT_FALSE(policy) << json;
    return policy ? PolicyError{} : policy.error();
}

// After examples of
// https://docs.aws.amazon.com/AmazonS3/latest/userguide/example-bucket-policies.html and
// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_notprincipal.html
const std::vector<std::string> kBucketPolicies = {
    R"({"Version":"2012-10-17","Id":"123","Statement":[{"Sid":"","Effect":"Deny","Principal":"*",
        "Action":"s3:*","Resource":"arn:aws:s3:::amzn-s3-demo-bucket/taxdocuments/*",
        "Condition":{"Null":{"aws:MultiFactorAuthAge":true}}}]})",
    R"({"Version":"2012-10-17","Statement":[{"Sid":"AddPublicReadCannedAcl","Effect":"Allow",
        "Principal":{"AWS":["arn:aws:iam::111122223333:root","arn:aws:iam::444455556666:root"]},
        "Action":["s3:PutObject","s3:PutObjectAcl"],"Resource":"arn:aws:s3:::amzn-s3-demo-bucket/*",
        "Condition":{"StringEquals":{"s3:x-amz-acl":["public-read"]}}}]})",
    R"({"Id":"PolicyId2","Version":"2012-10-17","Statement":[{"Sid":"AllowIPmix","Effect":"Allow",
        "Principal":"*","Action":"s3:*",
        "Resource":["arn:aws:s3:::amzn-s3-demo-bucket","arn:aws:s3:::amzn-s3-demo-bucket/*"],
        "Condition":{"IpAddress":{"aws:SourceIp":["192.0.2.0/24","2001:DB8:1234:5678::/64"]},
        "NotIpAddress":{"aws:SourceIp":["203.0.113.1/32","2001:DB8:1234:5678:ABCD::/80"]}}}]})",
    R"({"Version":"2012-10-17","Statement":[{"Sid":"PolicyForCloudFront","Effect":"Allow",
        "Principal":{"Service":"cloudfront.amazonaws.com"},"Action":"s3:GetObject",
        "Resource":"arn:aws:s3:::amzn-s3-demo-bucket/*","Condition":{"StringEquals":{
        "AWS:SourceArn":"arn:aws:cloudfront::111122223333:distribution/CloudFront-ID"}}}]})",
    R"({"Version":"2012-10-17","Statement":[{"Effect":"Deny","NotPrincipal":{"AWS":[
        "arn:aws:sts::444455556666:assumed-role/cross-account-read-only-role/cross-account-audit-app",
        "arn:aws:iam::444455556666:role/cross-account-read-only-role",
        "arn:aws:iam::444455556666:root"]},"Action":"s3:*",
        "Resource":["arn:aws:s3:::Bucket_AccountAudit","arn:aws:s3:::Bucket_AccountAudit/*"]}]})",
    R"({"Version":"2008-10-17","Statement":[{"Sid":"TagsOnly","Effect":"Allow","Principal":{
        "AWS":"111122223333","CanonicalUser":
        "79a59df900b949e55d96a1e698fbacedfd6e09d98eacf8f8d5218e7cd47ef2be"},
        "Action":["s3:GetObject","s3:GetObjectVersion"],"Resource":"arn:aws:s3:::b/*",
        "Condition":{"StringEquals":{"s3:ExistingObjectTag/environment":"production"}}}]})",
    R"({"Statement":[{"Effect":"Deny","Principal":{"AWS":"*"},"NotAction":"s3:GetObject",
        "NotResource":"arn:aws:s3:::b/public/*","Condition":{
        "NumericGreaterThan":{"s3:signatureAge":600000},"Bool":{"aws:SecureTransport":false}}}]})",
};

TEST(Policy, TakesWhatAwsDocuments) {
    for (const std::string& json : kBucketPolicies) {
        const Policy policy = parsed(json, PolicyKind::kBucket);
        EXPECT_EQ(policy.statements.size(), 1U);
        EXPECT_EQ(parsed(to_json(policy), PolicyKind::kBucket), policy) << to_json(policy);
    }
}

// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html
TEST(Policy, OfAUserMaySpeakOfEverything) {
    const Policy policy = parsed(R"({
      "Version": "2012-10-17",
      "Statement": [
        {"Effect": "Allow", "Action": ["s3:ListAllMyBuckets", "s3:GetBucketLocation"],
         "Resource": "arn:aws:s3:::*"},
        {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::BUCKET-NAME",
         "Condition": {"StringLike": {"s3:prefix": ["", "home/", "home/${aws:username}/"]}}},
        {"Effect": "Allow", "Action": "s3:*", "Resource": [
          "arn:aws:s3:::BUCKET-NAME/home/${aws:username}",
          "arn:aws:s3:::BUCKET-NAME/home/${aws:username}/*"]},
        {"Effect": "Allow", "Action": "ec2:Run*", "Resource": "arn:aws:ec2", "Condition": {
          "StringLikeIfExists": {"ec2:InstanceType": ["t1.*", "t2.*"]}}}
      ]})",
                                 PolicyKind::kIdentity);
    ASSERT_EQ(policy.statements.size(), 4U);
    EXPECT_EQ(policy.statements[3].resources[0].text(), "arn:aws:ec2:*:*:*");
    EXPECT_EQ(parsed(to_json(policy), PolicyKind::kIdentity), policy);
}

TEST(Policy, ReadsFilesAsPeopleSaveThem) {
    const std::string& json = kBucketPolicies[2];
    const Policy policy = parsed(json, PolicyKind::kBucket);
    std::string dos;
    for (const char c : json) dos += c == '\n' ? "\r\n" : std::string(1, c);
    EXPECT_EQ(parsed("\xEF\xBB\xBF" + dos + "\r\n\r\n", PolicyKind::kBucket), policy);
    EXPECT_EQ(parsed("\n\t " + json + "\n", PolicyKind::kBucket), policy);

    const std::string utf16("\xFF\xFE{\0\"\0", 6);
    EXPECT_EQ(refused(utf16, PolicyKind::kBucket).what,
              "line 1: the text is UTF-16; save it as UTF-8");
}

TEST(Policy, NamesTheLine) {
    const PolicyError error = refused(R"({
  "Version": "2012-10-17",
  "Statement": [
    {
      "Effect": "Allow",
      "Principal": "*",
      "Action": [
        "s3:GetObject",
        "s3:GetObjekt"
      ],
      "Resource": "arn:aws:s3:::b/*"
    }
  ]
})",
                                      PolicyKind::kBucket);
    EXPECT_EQ(error.line, 9U);
    EXPECT_EQ(error.what, "line 9: 's3:GetObjekt' is no action on a bucket or an object");
    EXPECT_EQ(error.aws_code, "MalformedPolicy");
    EXPECT_EQ(error.aws_message, "Policy has invalid action");

    const PolicyError comma = refused("{\n\"Statement\": [\n{},\n]\n}", PolicyKind::kIdentity);
    EXPECT_EQ(comma.line, 4U);
    EXPECT_EQ(comma.aws_code, "MalformedPolicyDocument");
    EXPECT_EQ(comma.aws_message, "Syntax errors in policy.");
}

struct Refusal {
    std::string json;
    std::string aws_message;
};

// A statement on objects of a bucket, with some elements replaced or added.
std::string bucket_statement(std::string_view extra, std::string_view action = "s3:GetObject",
                             std::string_view resource = "arn:aws:s3:::b/*") {
    return around(R"({"Effect":"Allow","Principal":"*","Action":")" + std::string(action) +
                  R"(","Resource":")" + std::string(resource) + "\"" + std::string(extra) + "}");
}

// The sentences are those that users of S3 report; GetBucketPolicy's reference lists none.
TEST(Policy, SaysWhatS3Says) {
    const std::string only_effect = R"({"Effect":"Allow")";
    const std::vector<Refusal> refusals = {
        {"", "Policies must be valid JSON and the first byte must be '{'"},
        {"[]", "Policies must be valid JSON and the first byte must be '{'"},
        {"{\"Statement\": [}", "This policy contains invalid Json"},
        {"{} {}", "This policy contains invalid Json"},
        {"{}", "Missing required field Statement"},
        {around("[]"), "Could not parse the policy: Statement is empty!"},
        {around("7"), "Invalid policy syntax."},
        {R"({"Version":"2012-10-18","Statement":[]})",
         "The policy must contain a valid version string"},
        {R"({"Statements":[]})", "Unknown field Statements"},
        {around("{}"), "Missing required field Effect"},
        {around(R"({"Effect":"Permit"})"), "Invalid effect: Permit"},
        {around(only_effect + "}"), "Missing required field Principal"},
        {around(only_effect + R"(,"Principal":"*"})"), "Missing required field Action"},
        {around(only_effect + R"(,"Principal":"*","Action":"s3:GetObject"})"),
         "Statement is missing required element"},
        {around(only_effect + R"(,"Principal":"alice"})"), "Invalid principal in policy"},
        {around(only_effect + R"(,"Principal":{"AWS":"arn:aws:iam::111122223333:user/*"}})"),
         "Invalid principal in policy"},
        {around(only_effect + R"(,"Principal":{"AWS":[]}})"), "Invalid principal in policy"},
        {around(only_effect + R"(,"Principal":{"Aws":"*"}})"), "Invalid principal in policy"},
        {around(only_effect + R"(,"NotPrincipal":{"AWS":"111122223333"}})"),
         "Allow with NotPrincipal is not allowed."},
        {bucket_statement(R"(,"NotAction":"s3:PutObject")"),
         "Statement/policy already has instance of Action"},
        {bucket_statement(R"(,"Effect":"Deny")"),
         "Statement/policy already has instance of Effect"},
        {bucket_statement("", "GetObject"), "Policy has invalid action"},
        {bucket_statement("", "s3:ListAllMyBuckets"), "Policy has invalid action"},
        {bucket_statement("", "iam:*"), "Policy has invalid action"},
        {bucket_statement("", "s3:GetObject", "b/*"), "Policy has invalid resource"},
        {bucket_statement("", "s3:GetObject", "*"), "Policy has invalid resource"},
        {bucket_statement("", "s3:GetObject", "arn:aws:s3:::b*/x"), "Policy has invalid resource"},
        {bucket_statement("", "s3:GetObject", "arn:aws:s3:::b"),
         "Action does not apply to any resource(s) in statement"},
        {bucket_statement("", "s3:ListBucket"),
         "Action does not apply to any resource(s) in statement"},
        {bucket_statement(R"(,"Condition":{"StringSame":{"aws:username":"a"}})"),
         "Invalid Condition type : StringSame"},
        {bucket_statement(R"(,"Condition":{"StringEquals":{"s3:prefixes":"a"}})"),
         "Policy has an invalid condition key"},
        {bucket_statement(R"(,"Condition":{"StringEquals":{"aws:SourceVpce":"vpce-1a2b3c4d"}})"),
         "Policy has an invalid condition key"},
        {bucket_statement(R"(,"Condition":{"StringEquals":{"s3:prefix":"a"}})"),
         "Conditions do not apply to combination of actions and resources in statement"},
        {bucket_statement(R"(,"Condition":{"IpAddress":{"aws:SourceIp":"10.0.0.0/33"}})"),
         "Invalid IP address in Conditions"},
    };
    for (const auto& [json, aws_message] : refusals) {
        const PolicyError error = refused(json, PolicyKind::kBucket);
        EXPECT_EQ(error.aws_message, aws_message) << json << "\n" << error.what;
        EXPECT_EQ(error.aws_code, "MalformedPolicy");
        EXPECT_GE(error.line, 1U);
    }
}

TEST(Policy, SaysWhatIamSays) {
    const std::string allow = R"({"Effect":"Allow","Action":"s3:*")";
    const auto message = [](const std::string& statement, PolicyKind kind) {
        return refused(around(statement), kind).aws_message;
    };
    EXPECT_EQ(message(allow + "}", PolicyKind::kIdentity),
              "Policy statement must contain resources.");
    EXPECT_EQ(message(allow + R"(,"Resource":"b"})", PolicyKind::kSession),
              "Resource b must be in ARN format or \"*\".");
    EXPECT_EQ(message(allow + R"(,"Resource":"arn:aws-cn:s3:::b"})", PolicyKind::kIdentity),
              "Resource arn:aws-cn:s3:::b must be in ARN format or \"*\".");
    EXPECT_EQ(message(allow + R"(,"Resource":"*","Principal":"*"})", PolicyKind::kIdentity),
              "Policy document should not specify a principal.");
    EXPECT_EQ(message(R"([{"Sid":"a","Effect":"Deny","Action":"*","Resource":"*"},
                          {"Sid":"a","Effect":"Deny","Action":"*","Resource":"*"}])",
                      PolicyKind::kIdentity),
              "Statement IDs (SID) in a single policy must be unique.");
    EXPECT_EQ(message(R"({"Effect":"Allow","Principal":"*","Action":"s3:GetObject"})",
                      PolicyKind::kTrust),
              "AssumeRole policy may only specify STS AssumeRole actions.");
    EXPECT_EQ(
        message(R"({"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole","Resource":"*"})",
                PolicyKind::kTrust),
        "Has prohibited field Resource");
}

TEST(Policy, RefusesValuesThatAnOperatorCannotCompare) {
    const auto is_taken = [](std::string_view condition) {
        const std::string json =
            around(R"({"Effect":"Allow","Action":"*","Resource":"*","Condition":)" +
                   std::string(condition) + "}");
        return parse_policy(json, PolicyKind::kIdentity).has_value();
    };
    EXPECT_TRUE(is_taken(R"({"NumericEquals":{"s3:max-keys":[10, "-1.5", 1e3]}})"));
    EXPECT_FALSE(is_taken(R"({"NumericEquals":{"s3:max-keys":"10 MB"}})"));
    EXPECT_FALSE(is_taken(R"({"NumericEquals":{"s3:max-keys":"${aws:username}"}})"));
    EXPECT_FALSE(is_taken(R"({"NumericEquals":{"s3:max-keys":"inf"}})"));
    EXPECT_FALSE(is_taken(R"({"DateLessThan":{"aws:CurrentTime":"2026-11-22 14:43:50Z"}})"));
    EXPECT_TRUE(
        is_taken(R"({"DateLessThan":{"aws:CurrentTime":["2026", "2026-02-28T10:00+01:00"]}})"));
    EXPECT_FALSE(is_taken(R"({"DateLessThan":{"aws:CurrentTime":"2026-02-30"}})"));
    EXPECT_TRUE(is_taken(R"({"Bool":{"aws:SecureTransport":"True"}})"));
    EXPECT_FALSE(is_taken(R"({"Bool":{"aws:SecureTransport":"yes"}})"));
    EXPECT_FALSE(is_taken(R"({"BinaryEquals":{"x:y":"not base64"}})"));
    EXPECT_FALSE(is_taken(R"({"NullIfExists":{"x:y":"true"}})"));
    EXPECT_FALSE(is_taken(R"({"StringEquals":{"x:y":[]}})"));
    EXPECT_FALSE(is_taken(R"({"StringEquals":{"x:y":{"z":"a"}}})"));
    EXPECT_FALSE(is_taken(R"({"StringEquals":{"username":"a"}})"));
    EXPECT_FALSE(is_taken(R"({"StringEquals":{"x:y":"${aws:username"}})"));
    EXPECT_FALSE(is_taken(R"({"StringEquals":{"x:y":"a","X:Y":"b"}})"));
}

TEST(Policy, RefusesWhatIsTooDeepOrTooLongQuickly) {
    const std::string deep =
        "{\"Statement\":" + std::string(30000, '[') + std::string(30000, ']') + "}";
    EXPECT_EQ(refused(deep, PolicyKind::kBucket).aws_message, "This policy contains invalid Json");
    EXPECT_EQ(refused(std::string(10 << 20, ' '), PolicyKind::kIdentity).aws_code, "LimitExceeded");
    std::string wide = "{";
    for (int i = 0; i < 6000; ++i) wide += "\"" + std::to_string(i) + "\":1,";
    EXPECT_EQ(refused(wide + "\"a\":1}", PolicyKind::kBucket).line, 1U);
}

TEST(Policy, RefusesPatternsThatTakeLong) {
    const auto is_taken = [](std::size_t marks) {
        std::string run;
        for (std::size_t i = 0; i < marks; ++i) run += "a?";
        return parse_policy(bucket_statement("", "s3:*", "arn:aws:s3:::b/??*" + run + "*"),
                            PolicyKind::kBucket)
            .has_value();
    };
    EXPECT_TRUE(is_taken(kMostRetried));
    EXPECT_FALSE(is_taken(kMostRetried + 1));
}

TEST(Policy, CountsNoWhiteSpaceOutsideTexts) {
    const std::string json = "{ \"a b\" :\r\n\t\"\\\" \" }";
    EXPECT_TRUE(check_size(json, PolicyKind::kBucket, 13));
    const auto error = check_size(json, PolicyKind::kBucket, 12);
    ASSERT_FALSE(error);
    EXPECT_EQ(error.error().aws_message,
              "Normalized policy document exceeds the maximum allowed size of 12 bytes");
}

TEST(Policy, SpeaksOfItsOwnBucketOnly) {
    const Policy policy =
        parsed(bucket_statement("", "s3:*", "arn:aws:s3:::photos/a/*"), PolicyKind::kBucket);
    EXPECT_TRUE(check_bucket(policy, "photos"));
    for (const std::string_view other : {"photo", "photos2", "photos/a"}) {
        const auto result = check_bucket(policy, other);
        ASSERT_FALSE(result);
        EXPECT_EQ(result.error().aws_message, "Policy has invalid resource");
    }
}

TEST(Actions, AreKnownByNameInAnyCase) {
    ASSERT_TRUE(find_action("S3:getobject"));
    EXPECT_EQ(known_actions()[*find_action("S3:getobject")].name, "s3:GetObject");
    EXPECT_FALSE(find_action("s3:GetObjekt"));
    EXPECT_FALSE(find_action(""));
    const auto like = [](std::string_view text) {
        return actions_like(*Pattern::read(text, {.wildcards = true}, Line{})).count();
    };
    EXPECT_EQ(like("*"), known_actions().size());
    EXPECT_EQ(like("iam:*AccessKey*"), 5U);
    EXPECT_EQ(like("s3:GetObjec?"), 1U);
    EXPECT_EQ(like("s3:Objekt*"), 0U);
}

}  // namespace
}  // namespace hamster::access
