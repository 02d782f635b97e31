// The whole front door over a whole node in the simulator: bytes on a connection in, bytes out.
#include <gtest/gtest.h>

#include "s3/ops/owner.h"
#include "s3/testing/s3_fixture.h"

namespace hamster::s3::ops {
namespace {

using runtime::Task;
using s3::testing::count;
using s3::testing::has;
using testing::S3Fixture;

std::string request(const S3Fixture& fixture, const std::string& method, const std::string& path,
                    const std::string& body, const std::string& lines = {}) {
    const std::string length = "content-length: " + std::to_string(body.size()) + "\r\n";
    return fixture.request("ALICE", method, path, "host: h\r\n" + lines + length,
                           sha256_hex(body)) +
           body;
}

using Story = Task<void> (*)(S3Fixture* fixture);

Task<void> tell(S3Fixture* fixture, Story story) {
    const bool opened = co_await fixture->open();
    EXPECT_TRUE(opened);
    if (!opened) co_return;
    co_await story(fixture);
    co_await fixture->close();
}

void on_a_node(Story story) {
    runtime::sim::Simulator simulator(1);
    runtime::sim::Machine& machine = simulator.machine("node");
    S3Fixture fixture;
    fixture.stack.world = &machine.boot();
    EXPECT_TRUE(simulator.run_on(machine, tell(&fixture, story)));
    machine.crash([&] { fixture.stack.forget(); });
}

Task<void> upload_a_form(S3Fixture* fixture) {
    std::string reply = co_await fixture->exchange(request(*fixture, "PUT", "/bkt", ""));
    EXPECT_TRUE(has(reply, "HTTP/1.1 200 OK\r\n")) << reply;
    const std::string form = s3::testing::form_upload(*fixture->stack.world, "up/", "0,100");
    reply = co_await fixture->exchange(form + request(*fixture, "GET", "/bkt/up/a.txt", ""));
    EXPECT_TRUE(reply.starts_with("HTTP/1.1 204 No Content\r\n")) << reply;
    EXPECT_TRUE(has(reply, "Location: http://h/bkt/up/a.txt\r\n")) << reply;
    EXPECT_TRUE(reply.ends_with("\r\n\r\nline\r\n--X not the end")) << reply;
    // A form that its policy does not admit stores nothing.
    const std::string refused = s3::testing::form_upload(*fixture->stack.world, "up/", "0,3");
    reply = co_await fixture->exchange(request(*fixture, "DELETE", "/bkt/up/a.txt", "") + refused);
    EXPECT_TRUE(has(reply, "<Code>EntityTooLarge</Code>")) << reply;
    reply = co_await fixture->exchange(request(*fixture, "GET", "/bkt/up/a.txt", ""));
    EXPECT_TRUE(has(reply, "<Code>NoSuchKey</Code>")) << reply;
}
TEST(EndToEnd, PostObject) { on_a_node(upload_a_form); }

Task<void> empty_with_expect(S3Fixture* fixture) {
    std::string reply = co_await fixture->exchange(request(*fixture, "PUT", "/bkt", ""));
    const std::string expect = "expect: 100-continue\r\n";
    reply = co_await fixture->exchange(request(*fixture, "PUT", "/bkt/empty", "", expect) +
                                       request(*fixture, "PUT", "/bkt/full", "text", expect));
    EXPECT_TRUE(reply.starts_with("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n")) << reply;
    EXPECT_EQ(count(reply, "HTTP/1.1 200 OK\r\n"), 2) << reply;
    EXPECT_EQ(count(reply, "ETag: "), 2) << reply;
}
TEST(EndToEnd, AnEmptyObjectThatWasAnnounced) { on_a_node(empty_with_expect); }

Task<void> use_an_old_name(S3Fixture* fixture) {
    proto::Command command;
    proto::CreateBucket& create = *command.mutable_create_bucket();
    create.set_name("old.-name");
    create.set_bucket_id(std::string(16, 'b'));
    create.set_owner(std::string(16, '\0'));
    const auto answer = co_await fixture->stack.group->propose(std::move(command));
    EXPECT_TRUE(answer && answer->status() == proto::Answer::OK);
    const std::string requests = request(*fixture, "PUT", "/old.-name", "") +
                                 request(*fixture, "PUT", "/old.-name/key", "text") +
                                 request(*fixture, "GET", "/old.-name/key", "");
    const std::string reply = co_await fixture->exchange(requests);
    EXPECT_EQ(count(reply, "HTTP/1.1 200 OK\r\n"), 3) << reply;
}
TEST(EndToEnd, ABucketKeepsANameThatNoNewOneGets) { on_a_node(use_an_old_name); }

Task<void> many_owners(S3Fixture* fixture) {
    for (const char* name : {"ann", "bob"}) {
        proto::Command command;
        proto::User& user = *command.mutable_put_user()->mutable_user();
        user.set_user_id(std::string(testing::identity_of(name).user.view()));
        user.set_name(name);
        auto answer = co_await fixture->stack.group->propose(std::move(command));
        EXPECT_TRUE(answer.has_value());
    }
    auto viewed = co_await fixture->stack.group->view();
    EXPECT_TRUE(viewed.has_value());
    if (!viewed) co_return;
    OwnerNames owners(&*viewed);
    const std::string ann(testing::identity_of("ann").user.view());
    const auto first = owners.find(ann);
    const auto other = owners.find(std::string(testing::identity_of("bob").user.view()));
    const auto root = owners.find(std::string(16, '\0'));
    const auto again = owners.find(ann);
    EXPECT_TRUE(first && other && root && again);
    if (!first || !other || !root || !again) co_return;
    EXPECT_EQ((*first)->name, "ann");
    EXPECT_EQ((*other)->name, "bob");
    EXPECT_EQ((*root)->name, "root");
    EXPECT_EQ(*first, *again) << "looked up once";
}
TEST(EndToEnd, OwnersAreRemembered) { on_a_node(many_owners); }

}  // namespace
}  // namespace hamster::s3::ops
