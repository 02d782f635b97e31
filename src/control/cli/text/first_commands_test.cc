#include "cli/text/first_commands.h"

#include <gtest/gtest.h>

namespace hamster::cli {
namespace {

node::Options served_at(const std::string& address) {
    node::Options options;
    options.s3_address = address;
    options.root = {"hamster", "keep-this-one-secret"};
    options.hostname = "store.example.com";
    return options;
}

TEST(FirstCommands, HoldTheKeyPairAndAnAddressThatCanBeReached) {
    const std::string text = first_commands(served_at("127.0.0.1:9000"));
    EXPECT_NE(text.find("export AWS_ACCESS_KEY_ID=hamster\n"), std::string::npos);
    EXPECT_NE(text.find("export AWS_SECRET_ACCESS_KEY=keep-this-one-secret\n"), std::string::npos);
    EXPECT_NE(text.find("--endpoint-url http://127.0.0.1:9000 s3 ls"), std::string::npos);
    EXPECT_NE(first_commands(served_at("0.0.0.0:90")).find("http://127.0.0.1:90 "),
              std::string::npos);
    node::Options secure = served_at("0.0.0.0:443");
    secure.tls_cert = "cert.pem";
    EXPECT_NE(first_commands(secure).find("https://store.example.com:443 "), std::string::npos);
    EXPECT_EQ(first_commands(served_at("")), "");
}

TEST(FirstCommands, KeepTheSecretOneWordForTheShell) {
    node::Options options = served_at("127.0.0.1:9000");
    options.root.secret_access_key = "it's $(not) a `command`";
    EXPECT_NE(first_commands(options).find(
                  "export AWS_SECRET_ACCESS_KEY='it'\\''s $(not) a `command`'\n"),
              std::string::npos);
}

}  // namespace
}  // namespace hamster::cli
