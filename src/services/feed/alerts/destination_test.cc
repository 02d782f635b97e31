#include "feed/alerts/destination.h"

#include <gtest/gtest.h>

#include <set>
#include <utility>

#include "feed/alerts/stored_destinations.h"
#include "feed/target_secrets.h"

namespace hamster::feed::destination_test {
namespace {

AlertDestination parsed(std::string_view text, bool is_heartbeat = false) {
    return parse_alert_url("ops", text, is_heartbeat).value();
}

TEST(AlertDestination, TheUrlDecidesTheFormatUnlessOneIsGiven) {
    for (const auto& [url, format] :
         {std::pair{"https://ntfy.sh/topic", "ntfy"},
          {"https://:token@NTFY.example.com/topic", "ntfy"},
          {"https://hooks.slack.com/services/T/B/x", "slack"},
          {"https://chat.googleapis.com/v1/spaces/s/messages?key=k&token=t", "slack"},
          {"https://chat.example/hooks/abcdefghijklmnopqrstuvwx12", "slack"},
          {"https://chat.example/hooks/short", "json"},
          {"https://discord.com/api/webhooks/1/x", "discord"},
          {"https://canary.discordapp.com/api/v10/webhooks/1/x?thread_id=2", "discord"},
          {"https://discord.com/api/webhooks/1/x/slack", "slack"},
          {"https://notdiscord.com/api/webhooks/1/x", "json"},
          {"https://push.example/gotify/message?token=t", "gotify"},
          {"https://push.example/message?mytoken=t", "json"},
          {"https://flow.example/workflows/1/triggers/manual/paths/invoke?sig=s", "teams"},
          {"json+https://app.example/api/push/x", "json"},
          {"https://app.example/a+b", "json"},
          {" Text+https://ntfy.sh/topic\r\n", "text"},
          {"gotify+http://push.example", "gotify"}}) {
        EXPECT_EQ(name_of_alert_format(parsed(url).format), format) << url;
    }
}

TEST(AlertDestination, ShowsOnlyTheOrigin) {
    const AlertDestination one = parsed("ntfy+https://ada:hush@push.example:8443/hush?hush");
    EXPECT_EQ(one.shown, "https://push.example:8443/...");
    EXPECT_EQ(one.address.login, "ada:hush");
    EXPECT_FALSE(one.is_named_on_node);
}

TEST(AlertDestination, NoErrorQuotesTheUrl) {
    for (const auto& [text, is_heartbeat] :
         {std::pair{"hush+https://a.example", false},
          {"json+https://a.example/hush", true},
          {"ftp://a.example/hush", false},
          {"https://hc-ping.com/hush", false},
          {"https://kuma.example/api/push/hush?status=up", false},
          {"https://discord.com/api/webhooks/1/hush", true},
          {"/bin/hush", false},
          {"/bin/hush", true},
          {"hush", false},
          {"", false}}) {
        const auto refused = parse_alert_url("ops", text, is_heartbeat);
        ASSERT_FALSE(refused) << text;
        EXPECT_EQ(refused.error().code, Code::kInvalid);
        EXPECT_FALSE(refused.error().context.contains("hush")) << refused.error().context;
    }
}

TEST(AlertDestination, OnlyTheAlertOfANodeMayBeAProgram) {
    const AlertDestination program = parse_node_alert("/bin/tell\r", false).value();
    EXPECT_EQ(program.name, kNodeAlertName);
    EXPECT_EQ(program.program, "/bin/tell");
    EXPECT_FALSE(parse_node_alert("/bin/tell", true));
    EXPECT_FALSE(parse_node_alert("bin/tell", false));
    EXPECT_FALSE(parse_node_alert("/usr/sbin/sendmail", false));
    EXPECT_TRUE(parse_node_alert("/usr/local/bin/hamster-mail", false));
    const AlertDestination beat = parse_node_alert("https://a.example/x", true).value();
    EXPECT_EQ(beat.name, kNodeHeartbeatName);
    EXPECT_TRUE(beat.is_heartbeat && beat.is_named_on_node);
}

TEST(AlertDestination, TheIdIsTheSameForTheSameReceiver) {
    const std::uint64_t id = parsed("https://a.example/x").id;
    EXPECT_EQ(id, 0x8013D67B974B097DULL);  // state files and other releases have it too
    EXPECT_EQ(parse_node_alert("json+https://A.example:443/x", false).value().id, id);
    const std::set<std::uint64_t> all{id,
                                      parsed("https://a.example/y").id,
                                      parsed("https://ada:pw@a.example/x").id,
                                      parsed("text+https://a.example/x").id,
                                      parsed("https://a.example/x", true).id,
                                      parse_node_alert("/x", false).value().id};
    EXPECT_EQ(all.size(), 6U);
}

TEST(AlertDestination, AStoredUrlOpensOnlyUnderItsName) {
    crypto::OsKeySource keys;
    const crypto::SecretRing ring{crypto::Key256()};
    proto::TargetSecrets secrets;
    secrets.set_url("slack+https://a.example/hush");
    proto::AlertDestination row;
    row.set_name("ops");
    row.set_ca("pem");
    seal_secrets(ring, &keys, secrets, &row);
    EXPECT_FALSE(row.SerializeAsString().contains("hush"));
    const AlertDestination opened = open_alert(row, ring).value();
    EXPECT_EQ(opened.id, parsed(secrets.url()).id);
    EXPECT_EQ(opened.ca, "pem");

    proto::FeedTarget webhook;
    webhook.set_name("ops");
    webhook.set_sealed_secrets(row.sealed_secrets());
    EXPECT_FALSE(open_secrets(ring, webhook));
    row.set_name("other");
    const auto lost = open_alert(row, ring);
    ASSERT_FALSE(lost);
    EXPECT_TRUE(lost.error().context.contains("hamster alert add other URL"));
}

}  // namespace
}  // namespace hamster::feed::destination_test
