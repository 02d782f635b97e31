#include "cli/remote/endpoint.h"

#include <gtest/gtest.h>

#include <map>
#include <sstream>
#include <utility>

#include "cli/control_client.h"
#include "cli/run.h"
#include "cli/verbs.h"

namespace hamster::cli::endpoint_test {
namespace {

using Words = std::vector<std::string>;
using Variables = std::map<std::string, std::string>;

const Variables kOwnPair{{"HAMSTER_ACCESS_KEY_ID", "own"}, {"HAMSTER_SECRET_ACCESS_KEY", "s1"}};
const Variables kAwsKeys{
    {"AWS_ACCESS_KEY_ID", "aws"}, {"AWS_SECRET_ACCESS_KEY", "s2"}, {"AWS_SESSION_TOKEN", "t2"}};

Variables both(Variables first, Variables second) {
    first.merge(second);
    return first;
}

class RemoteVerb : public ::testing::Test {
  protected:
    // Of `hamster status`.
    Result<Args> chosen(const Words& words, Variables variables = kOwnPair) {
        environment = std::move(variables);
        TRY_ASSIGN(const Match match, find_verb(verbs(), Words{"status"}));
        TRY_ASSIGN(Args args, parse(*match.verb, words));
        TRY_ASSIGN(args.endpoint, endpoint_in(args, terminal_));
        return args;
    }
    Endpoint at(const std::string& url, Variables variables = kOwnPair) {
        return *chosen({"-endpoint", url}, std::move(variables)).value().endpoint;
    }
    // What a wrong command line is told.
    std::string mistake(const Words& words, Variables variables = kOwnPair) {
        environment = std::move(variables);
        said_.str("");
        EXPECT_EQ(run(words, terminal_), kExitUsage);
        return said_.str();
    }

  private:
    static const char* variable(const char* name) {
        const auto found = environment.find(name);
        return found == environment.end() ? nullptr : found->second.c_str();
    }

    static inline Variables environment;
    std::ostringstream said_;
    Terminal terminal_{said_, said_, variable};
};

TEST_F(RemoteVerb, TheUrlMayBeCopiedFromABrowserOrFromCurl) {
    for (const char* url : {"https://Example.com/store", "https://example.com:443/store/#/buckets",
                            "https://example.com/store/api/v1/"}) {
        EXPECT_EQ(at(url).text(), "https://example.com/store") << url;
    }
    EXPECT_EQ(at("http://[::1]:10000/").text(), "http://[::1]:10000");
}

TEST_F(RemoteVerb, FlagsWinOverTheEnvironment) {
    const Variables set = both(kOwnPair, {{"HAMSTER_ENDPOINT", "http://a.test"}});
    EXPECT_EQ(flags_of_node(chosen({}, set).value()), "-endpoint http://a.test");
    EXPECT_EQ(flags_of_node(chosen({"-endpoint", "http://b.test"}, set).value()),
              "-endpoint http://b.test");
    EXPECT_EQ(flags_of_node(chosen({"-data-dir", "d"}, set).value()), "-data-dir d");
}

TEST_F(RemoteVerb, KeysComeFromOneFamilyOfVariables) {
    const EnvironmentKeys own = at("http://a.test", both(kOwnPair, kAwsKeys)).keys;
    EXPECT_EQ((Words{own.access_key_id, own.secret, own.session_token}), (Words{"own", "s1", ""}));
    const EnvironmentKeys aws =
        at("http://a.test", both(kAwsKeys, {{"HAMSTER_ACCESS_KEY_ID", ""}})).keys;
    EXPECT_EQ((Words{aws.access_key_id, aws.secret, aws.session_token}),
              (Words{"aws", "s2", "t2"}));
    EXPECT_TRUE(mistake({"status", "-endpoint", "http://127.0.0.1:1"},
                        both(kAwsKeys, {{"HAMSTER_ACCESS_KEY_ID", "own"}}))
                    .contains("HAMSTER_ACCESS_KEY_ID is set, but HAMSTER_SECRET_ACCESS_KEY is"));
}

TEST_F(RemoteVerb, MistakesAreToldBeforeAnythingIsSent) {
    const std::string url = "http://127.0.0.1:1";
    const std::pair<Words, std::string> cases[] = {
        {{"status"}, "say -data-dir DIR on the node's machine, or -endpoint URL"},
        {{"status", "-endpoint", url, "-data-dir", "d"}, "both name a node"},
        {{"status", "-endpoint", "127.0.0.1:1"}, "does not begin with https:// or http://"},
        {{"status", "-endpoint", url + "/?a"}, "has a query"},
        {{"status", "-endpoint", "http://me:word@127.0.0.1:1"}, "must not have a user's name"},
        {{"status", "-endpoint", url, "-endpoint-ca", "f"}, "is for https://"},
        {{"status", "-data-dir", "d", "-endpoint-ca", "f"}, "goes with -endpoint"},
        {{"status", "-endpoint", "https://127.0.0.1:1", "-endpoint-ca", "absent.pem"},
         "-endpoint-ca: "},
        {{"accept-time", "-endpoint", url}, "run it on the node's machine, with -data-dir"},
        {{"remove", "n2", "-lost", "-endpoint", url}, "-lost gives data up"},
        {{"rotate-key", "-lost", "-endpoint", url}, "-lost gives data up"}};
    for (const auto& [words, wanted] : cases) {
        const std::string told = mistake(words);
        EXPECT_TRUE(told.contains(wanted)) << told;
    }
    EXPECT_TRUE(mistake({"status", "-endpoint", url}, {}).contains("export HAMSTER_ACCESS_KEY_ID"));
    EXPECT_TRUE(mistake({"status", "-endpoint", url},
                        both({{"HAMSTER_SECRET_ACCESS_KEY", "s1\r"}}, kOwnPair))
                    .contains("HAMSTER_SECRET_ACCESS_KEY has a line break"));
}

TEST_F(RemoteVerb, TheSubPathIsSentButNotSigned) {
    const admin::Operation& operation = *admin::operation_at("/v1/users/create");
    const http::Request direct = signed_request(at("https://a.test"), operation, "{}", 0);
    const http::Request below = signed_request(at("https://a.test/b/c"), operation, "{}", 0);
    EXPECT_EQ(below.url.text(), "https://a.test/b/c/api/v1/users/create");
    EXPECT_EQ(below.headers, direct.headers);
    EXPECT_NE(signed_request(at("https://a.test"), operation, "{ }", 0).headers.back(),
              direct.headers.back());
    EXPECT_EQ(direct.redirects, http::Redirects::kNone);
}

TEST_F(RemoteVerb, OnlyPlainHttpBeyondLoopbackExposesASecret) {
    const admin::Operation& token = *admin::operation_at("/v1/cluster/token");
    EXPECT_TRUE(exposes_secret(at("http://a.test"), token));
    EXPECT_FALSE(exposes_secret(at("https://a.test"), token));
    EXPECT_FALSE(exposes_secret(at("http://localhost"), token));
    EXPECT_FALSE(exposes_secret(at("http://a.test"), *admin::operation_at("/v1/status")));
}

}  // namespace
}  // namespace hamster::cli::endpoint_test
