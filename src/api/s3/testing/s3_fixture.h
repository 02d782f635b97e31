// A test fixture with the real S3 server and handlers on a simulated node. A test writes bytes to a
// connection and reads the bytes of the response.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/ascii_case.h"
#include "s3/front/operations.h"
#include "s3/front/server.h"
#include "s3/testing/session_scene.h"
#include "s3/testing/sim_stack.h"
#include "s3/wire/http_parser.h"

namespace hamster::s3::ops::testing {

// Everybody's access key is the name, the secret is "NAME-secret". ALICE is root, too.
class NamedUsers final : public CredentialSource {
  public:
    Task<Result<std::optional<Credential>>> find(std::string access_key_id) override {
        Credential credential{base::lower_case(access_key_id) + "-secret",
                              identity_of(access_key_id)};
        if (access_key_id == s3::testing::kAlice.access_key_id) {
            credential.identity = identity_of("root");
        }
        credential.identity.access_key_id = std::move(access_key_id);
        co_return std::optional(std::move(credential));
    }
};

class S3Fixture {
  public:
    static constexpr std::string_view kNobody = "nobody";  // does not sign

    // `extend` may add to the context, and answers where keys are looked up instead.
    Task<bool> open(std::function<CredentialSource*(Context*)> extend = {}) {
        const bool opened = co_await stack.open();
        if (!opened) co_return false;
        context_ = std::make_unique<Context>(stack.context());
        server_ =
            std::make_unique<Server>(context_.get(), extend ? extend(context_.get()) : &users_,
                                     run_operation, ServerOptions());
        auto listener = stack.world->network.listen("127.0.0.1:9000", nullptr);
        if (!listener) co_return false;
        server_->start(std::move(*listener));
        co_return true;
    }
    Task<void> close() {
        co_await server_->drain(std::chrono::seconds(5));
        server_.reset();
        co_await stack.close();
    }

    // `lines` of headers end with CRLF, as they go onto the wire; all that is there gets signed.
    std::string request(const std::string& user, const std::string& method,
                        const std::string& target, const std::string& lines,
                        const std::string& payload_hash) const {
        return request_of({user, base::lower_case(user) + "-secret", stack.settings.region}, method,
                          target, lines, payload_hash);
    }
    std::string request_of(const SigningIdentity& who, const std::string& method,
                           const std::string& target, const std::string& lines,
                           const std::string& payload_hash) const {
        const std::string start = method + " " + target + " HTTP/1.1\r\n" + lines;
        if (who.access_key_id == kNobody) return start + "\r\n";
        auto parsed = parse_head(start + "\r\n");
        if (!parsed || !*parsed) return start + "\r\n";  // to be refused
        RequestHead& head = (*parsed)->head;
        const std::size_t given = head.headers.size();
        sign_request(head, who, stack.world->clock.unix_ms(), payload_hash);
        std::string out = start;
        for (std::size_t i = given; i < head.headers.size(); ++i) {
            out += head.headers[i].name + ": " + head.headers[i].value + "\r\n";
        }
        return out + "\r\n";
    }
    // All that the server answers until it closes the connection.
    Task<std::string> exchange(std::string text) {
        std::string reply;
        const runtime::Time deadline = stack.world->clock.now() + std::chrono::seconds(100);
        auto stream = co_await stack.world->network.connect("127.0.0.1:9000", deadline);
        EXPECT_TRUE(stream.has_value());
        if (!stream) co_return reply;
        (*stream)->set_deadline(deadline);
        std::vector<base::Bytes> pieces{base::as_bytes(text)};
        (void)co_await (*stream)->write(std::move(pieces));
        std::vector<std::byte> piece(65536);
        while (true) {
            auto n = co_await (*stream)->read_some(piece);
            if (!n || *n == 0) co_return reply;
            reply.append(reinterpret_cast<const char*>(piece.data()), *n);
        }
    }

    Stack stack;

  private:
    NamedUsers users_;
    std::unique_ptr<Context> context_;
    std::unique_ptr<Server> server_;
};

}  // namespace hamster::s3::ops::testing
