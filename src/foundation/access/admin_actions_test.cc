#include "access/admin_actions.h"

#include <fmt/format.h>

#include "access/bounds.h"
#include "access/testing/scene.h"

namespace hamster::access::admin_actions_test {
namespace {

using namespace testing;

// `action`: the element with its value. `rest`: all further elements.
std::string saying(std::string_view effect, std::string_view action,
                   std::string_view rest = R"("Resource":"*")") {
    return fmt::format(R"({{"Effect":"{}",{},{}}})", effect, action, rest);
}

Policy policy_of(const std::string& statements) {
    return parsed(R"({"Version":"2012-10-17","Statement":[)" + statements + "]}",
                  PolicyKind::kIdentity);
}

const std::string kAllowsAdmin = saying("Allow", R"("Action":"admin:*")");

// `limit`: the statements of the key, or of the session.
bool may(const std::string& statements, std::string_view action = "admin:GetStatus",
         const std::string& limit = "", bool is_of_key = true) {
    const Policy own = policy_of(statements);
    const Policy narrow = policy_of(limit.empty() ? statements : limit);
    const AttachedPolicy of_identity{&own, ""};
    const AttachedPolicy of_limit{&narrow, ""};
    const KnownFacts facts;
    EvaluationRequest question;
    question.who = kReader;
    question.action = action;
    question.resource = kAdminResource;
    question.facts = &facts;
    question.identity_policies = {&of_identity, 1};
    if (!limit.empty()) {
        (is_of_key ? question.key_policies : question.session_policies) = {&of_limit, 1};
    }
    return evaluate(question).allowed;
}

TEST(AdminActions, OnlyWhatSpellsOutAdminAllows) {
    for (const char* action : {R"("Action":"admin:*")", R"("Action":"ADMIN:get*")",
                               R"("Action":["*","admin:GetStatus"])"}) {
        EXPECT_TRUE(may(saying("Allow", action))) << action;
    }
    for (const char* action :
         {R"("Action":"*")", R"("Action":["*","admin:List*"])", R"("NotAction":"s3:*")",
          R"("NotAction":"admin:ListUsers")", R"("NotAction":"admin:GetStatus")"}) {
        EXPECT_FALSE(may(saying("Allow", action))) << action;
    }
    for (const char* action : {R"("Action":"a*")", R"("Action":"*:*")", R"("Action":"a?min:*")"}) {
        EXPECT_FALSE(parse_policy(around(saying("Allow", action)), PolicyKind::kIdentity));
    }
}

TEST(AdminActions, ADenyMatchesBroadly) {
    for (const char* action :
         {R"("Action":"*")", R"("Action":"admin:Get*")", R"("NotAction":"s3:*")"}) {
        EXPECT_FALSE(may(kAllowsAdmin + "," + saying("Deny", action))) << action;
    }
    EXPECT_TRUE(may(kAllowsAdmin + "," +
                    saying("Deny", R"("Action":"*")", R"("Resource":"arn:aws:s3:::b/*")")));
}

TEST(AdminActions, AJoinTokenNeedsItsName) {
    for (const char* action : {R"("Action":"admin:*")", R"("Action":"admin:CreateJoinToken*")",
                               R"("Action":"admin:CreateJoinToke?")"}) {
        EXPECT_FALSE(may(saying("Allow", action), kJoinTokenAction)) << action;
    }
    const std::string exact = saying("Allow", R"("Action":"admin:createjointoken")");
    EXPECT_TRUE(may(exact, kJoinTokenAction));
    EXPECT_FALSE(may(exact + "," + saying("Deny", R"("Action":"admin:*")"), kJoinTokenAction));
}

TEST(AdminActions, ALimitMustSpellThemOutToo) {
    for (const bool is_of_key : {true, false}) {
        const std::string all = saying("Allow", R"("Action":"*")");
        EXPECT_FALSE(may(kAllowsAdmin, "admin:GetStatus", all, is_of_key));
        EXPECT_FALSE(may(all, "admin:GetStatus", kAllowsAdmin, is_of_key));
        EXPECT_TRUE(may(kAllowsAdmin, "admin:GetStatus", kAllowsAdmin, is_of_key));
    }
}

TEST(AdminActions, NoBucketPolicyNamesOne) {
    EXPECT_FALSE(parse_policy(around(saying("Allow", R"("Action":"admin:*")",
                                            R"("Principal":"*","Resource":"arn:aws:s3:::b")")),
                              PolicyKind::kBucket));
}

TEST(AdminActions, BoundsEncloseWhatAnyRequestGets) {
    const auto allow = [](std::string_view rest) {
        return saying("Allow", R"("Action":"admin:*")", rest);
    };
    const auto deny = [](std::string_view rest) {
        return kAllowsAdmin + "," + saying("Deny", R"("Action":"*")", rest);
    };
    constexpr std::string_view kIf =
        R"("Resource":"*","Condition":{"Bool":{"aws:SecureTransport":"true"}})";
    constexpr std::string_view kByTag = R"("Resource":"arn:aws:s3:::${aws:PrincipalTag/a, 'b'}")";
    constexpr std::string_view kNotByTag = R"("NotResource":"arn:aws:s3:::${aws:PrincipalTag/a}")";
    constexpr std::string_view kHome = R"("Resource":"arn:aws:s3:::home/${aws:username}")";
    struct Case {
        std::string statements;
        bool at_least;
        bool at_most;
    };
    const std::size_t status = find_admin_action("ADMIN:getstatus").value_or(0);
    for (const Case& one :
         std::vector<Case>{{allow(R"("Resource":"arn:aws:s3:::*")"), true, true},
                           {allow(R"("NotResource":"arn:aws:s3:::b")"), true, true},
                           {allow(kIf), false, true},
                           {allow(kByTag), false, true},
                           {allow(kNotByTag), false, true},
                           {allow(kHome), false, false},
                           {deny(R"("Resource":"*")"), false, false},
                           {deny(kIf), false, true},
                           {deny(kByTag), false, true},
                           {deny(kHome), true, true}}) {
        SCOPED_TRACE(one.statements);
        const Policy policy = policy_of(one.statements);
        const AttachedPolicy attached{&policy, ""};
        EXPECT_EQ(admin_actions_at_least({&attached, 1})[status], one.at_least);
        EXPECT_EQ(admin_actions_at_most(policy)[status], one.at_most);
        EXPECT_LE(one.at_least, may(one.statements));
        EXPECT_GE(one.at_most, may(one.statements));
    }
}

}  // namespace
}  // namespace hamster::access::admin_actions_test
