#include "console/cookie.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hamster::console {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

struct Jar {
    crypto::OsKeySource random;
    crypto::SecretRing secrets{random.key()};
    iam::KeyMaker keys{&random, &secrets};

    [[nodiscard]] std::string value(std::string_view name, std::string_view content) const {
        const std::string set = set_cookie(keys, name, content, false);
        return set.substr(name.size() + 1, set.find(';') - name.size() - 1);
    }
    [[nodiscard]] std::vector<std::string> open(std::string_view name, std::string header) const {
        s3::RequestHead head;
        head.headers.push_back({"cookie", std::move(header)});
        return open_cookies(keys, name, head);
    }
};

TEST(Cookie, IsFoundAmongOthers) {
    const Jar jar;
    EXPECT_THAT(jar.open("a", "x=1; a=junk; ba=2,a=" + jar.value("a", "one") + "; a=; a"),
                ElementsAre("one"));
}

TEST(Cookie, OpensOnlyUnchangedUnderItsNameInItsCluster) {
    const Jar jar;
    const std::string value = jar.value("a", "one");
    EXPECT_THAT(jar.open("b", "b=" + value), IsEmpty());
    EXPECT_THAT(Jar().open("a", "a=" + value), IsEmpty());
    for (std::size_t i = 0; i + 1 < value.size(); ++i) {
        std::string changed = value;
        changed[i] = changed[i] == 'A' ? 'B' : 'A';
        EXPECT_THAT(jar.open("a", "a=" + changed), IsEmpty()) << i;
        EXPECT_THAT(jar.open("a", "a=" + value.substr(0, i)), IsEmpty()) << i;
    }
}

TEST(Cookie, ScriptsAndOtherSitesDoNotGetIt) {
    const Jar jar;
    EXPECT_THAT(set_cookie(jar.keys, "a", "one", true),
                ::testing::EndsWith("; HttpOnly; SameSite=Strict; Secure"));
    EXPECT_EQ(set_cookie(jar.keys, "a", "", false), "a=; Max-Age=0; HttpOnly; SameSite=Strict");
}

}  // namespace
}  // namespace hamster::console
