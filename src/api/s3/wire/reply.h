// The HTTP response that an S3 handler returns. Its body is a string, a stream of an object's
// bytes, or an endless stream of events. A handler does not set Date, Server, x-amz-request-id,
// x-amz-id-2, Content-Length or Connection: the Session adds them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "objects/service.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// The outcome for one key of DeleteObjects, as DeleteObject would have reported it.
struct DeletedKey {
    std::string key;
    std::string asked_version;
    std::string version = {};  // that was deleted, or the new delete marker
    bool is_delete_marker = false;
    int status = 204;
    std::string_view error_code = {};
    std::shared_ptr<const Reason> reason = nullptr;
};

// What the access log and the trace need, and the headers of a reply do not say. It is not sent.
struct ReplyNotes {
    std::vector<DeletedKey> deleted;
    std::string upload_id;       // of a new upload
    std::string new_access_key;  // only its id
    std::shared_ptr<const Reason> reason = nullptr;
};

// A value for `stream_length`: the body ends with the first empty piece of the stream.
inline constexpr std::uint64_t kUnknownLength = UINT64_MAX;

struct Identity;

// A body without a fixed end, such as a stream of events. The Session polls it, and the request
// does not count against the node's concurrency limit meanwhile.
class EndlessBody {
  public:
    struct Piece {
        std::string text = {};  // empty: nothing to send now
        bool has_more = false;  // poll again soon
        bool is_last = false;
    };
    virtual ~EndlessBody() = default;
    // Does not block. An error closes the connection.
    virtual Result<Piece> poll() = 0;
    // The response ends when this caller's access key becomes invalid.
    [[nodiscard]] virtual const Identity& caller() const = 0;
};

struct Reply {
    int status = 200;
    bool sends_status_200 = false;  // the status line says 200, whatever logs and metrics say
    std::vector<std::pair<std::string, std::string>> headers;  // names as sent
    std::string body;
    // When set, streams `stream_length` bytes instead of `body`.
    std::unique_ptr<objects::BodyReader> stream;
    std::uint64_t stream_length = 0;
    std::unique_ptr<EndlessBody> endless = nullptr;  // instead of `stream`, with kUnknownLength
    // HEAD: Content-Length says this while no body is sent.
    std::uint64_t head_length = 0;
    bool is_head = false;
    std::string_view error_code = {};             // of a refusal; a constant
    std::unique_ptr<ReplyNotes> notes = nullptr;  // only while the access log or the trace is on

    ReplyNotes& note() {
        if (!notes) notes = std::make_unique<ReplyNotes>();
        return *notes;
    }
    Reply& header(std::string_view name, std::string value);
};

Reply xml_reply(std::string xml, int status = 200);
// The error document (empty body for HEAD and 304). `resource` is the path as sent.
[[gnu::cold]] Reply error_reply(const S3Error& error, std::string_view resource,
                                std::string_view request_id, bool is_head);

}  // namespace hamster::s3
