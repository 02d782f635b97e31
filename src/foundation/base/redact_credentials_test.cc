#include "base/redact_credentials.h"

#include <gtest/gtest.h>

namespace hamster::base {
namespace {

TEST(CredentialsText, LeavesOtherTextAlone) {
    for (const std::string_view text : {"", "photos/signature.png", "a=b&c=%3D", "signature"})
        EXPECT_EQ(redact_credentials(text), text);
}

TEST(CredentialsText, HidesEachValueOfALink) {
    EXPECT_EQ(redact_credentials("a.pdf?X-Amz-Credential=ID&X-Amz-Expires=60&X-Amz-Signature=ab"),
              "a.pdf?X-Amz-Credential=[hidden]&X-Amz-Expires=60&X-Amz-Signature=[hidden]");
}

TEST(CredentialsText, HidesThemHoweverOftenTheLinkWasEscaped) {
    for (const std::string_view text :
         {"a%3FSignature=SECRET", "a%3Fsignature%3DSECRET%26Expires%3D1",
          "a%253FX-Amz-Security-Token%25253dSECRET", R"(["eq", "$x-amz-signature", "SECRET"])"}) {
        EXPECT_FALSE(redact_credentials(text).contains("SECRET")) << text;
    }
}

}  // namespace
}  // namespace hamster::base
