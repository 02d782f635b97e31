// The whole front door over a whole node in the simulator: bytes on a connection in, bytes out.
#include <gtest/gtest.h>

#include "s3/ops/owner.h"
#include "s3/testing/front_door.h"

namespace hamster::s3::ops {
namespace {

using runtime::Task;
using s3::testing::count;
using s3::testing::has;
using testing::Door;

std::string request(const Door& door, const std::string& method, const std::string& path,
                    const std::string& body, const std::string& lines = {}) {
    const std::string length = "content-length: " + std::to_string(body.size()) + "\r\n";
    return door.request("ALICE", method, path, "host: h\r\n" + lines + length, sha256_hex(body)) +
           body;
}

using Story = Task<void> (*)(Door* door);

Task<void> tell(Door* door, Story story) {
    const bool opened = co_await door->open();
    EXPECT_TRUE(opened);
    if (!opened) co_return;
    co_await story(door);
    co_await door->close();
}

void on_a_node(Story story) {
    runtime::sim::Simulator simulator(1);
    runtime::sim::Machine& machine = simulator.machine("node");
    Door door;
    door.stack.world = &machine.boot();
    EXPECT_TRUE(simulator.run_on(machine, tell(&door, story)));
    machine.crash([&] { door.stack.forget(); });
}

Task<void> upload_a_form(Door* door) {
    std::string reply = co_await door->exchange(request(*door, "PUT", "/bkt", ""));
    EXPECT_TRUE(has(reply, "HTTP/1.1 200 OK\r\n")) << reply;
    const std::string form = s3::testing::form_upload(*door->stack.world, "up/", "0,100");
    reply = co_await door->exchange(form + request(*door, "GET", "/bkt/up/a.txt", ""));
    EXPECT_TRUE(reply.starts_with("HTTP/1.1 204 No Content\r\n")) << reply;
    EXPECT_TRUE(has(reply, "Location: http://h/bkt/up/a.txt\r\n")) << reply;
    EXPECT_TRUE(reply.ends_with("\r\n\r\nline\r\n--X not the end")) << reply;
    // A form that its policy does not admit stores nothing.
    const std::string refused = s3::testing::form_upload(*door->stack.world, "up/", "0,3");
    reply = co_await door->exchange(request(*door, "DELETE", "/bkt/up/a.txt", "") + refused);
    EXPECT_TRUE(has(reply, "<Code>EntityTooLarge</Code>")) << reply;
    reply = co_await door->exchange(request(*door, "GET", "/bkt/up/a.txt", ""));
    EXPECT_TRUE(has(reply, "<Code>NoSuchKey</Code>")) << reply;
}
TEST(EndToEnd, PostObject) { on_a_node(upload_a_form); }

Task<void> empty_with_expect(Door* door) {
    std::string reply = co_await door->exchange(request(*door, "PUT", "/bkt", ""));
    const std::string expect = "expect: 100-continue\r\n";
    reply = co_await door->exchange(request(*door, "PUT", "/bkt/empty", "", expect) +
                                    request(*door, "PUT", "/bkt/full", "text", expect));
    EXPECT_TRUE(reply.starts_with("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n")) << reply;
    EXPECT_EQ(count(reply, "HTTP/1.1 200 OK\r\n"), 2) << reply;
    EXPECT_EQ(count(reply, "ETag: "), 2) << reply;
}
TEST(EndToEnd, AnEmptyObjectThatWasAnnounced) { on_a_node(empty_with_expect); }

Task<void> use_an_old_name(Door* door) {
    proto::Command command;
    proto::CreateBucket& create = *command.mutable_create_bucket();
    create.set_name("old.-name");
    create.set_bucket_id(std::string(16, 'b'));
    create.set_owner(std::string(16, '\0'));
    const auto answer = co_await door->stack.group->propose(std::move(command));
    EXPECT_TRUE(answer && answer->status() == proto::Answer::OK);
    const std::string requests = request(*door, "PUT", "/old.-name", "") +
                                 request(*door, "PUT", "/old.-name/key", "text") +
                                 request(*door, "GET", "/old.-name/key", "");
    const std::string reply = co_await door->exchange(requests);
    EXPECT_EQ(count(reply, "HTTP/1.1 200 OK\r\n"), 3) << reply;
}
TEST(EndToEnd, ABucketKeepsANameThatNoNewOneGets) { on_a_node(use_an_old_name); }

Task<void> many_owners(Door* door) {
    for (const char* name : {"ann", "bob"}) {
        proto::Command command;
        proto::User& user = *command.mutable_put_user()->mutable_user();
        user.set_user_id(std::string(testing::identity_of(name).user.view()));
        user.set_name(name);
        auto answer = co_await door->stack.group->propose(std::move(command));
        EXPECT_TRUE(answer.has_value());
    }
    auto viewed = co_await door->stack.group->view();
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
