// What a handler of the console works with: one request, on its I/O loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log_record.h"
#include "console/sessions.h"
#include "console/site.h"
#include "s3/audit/notes.h"
#include "s3/front/door.h"

namespace hamster::console {

// `site`, `context` and the authenticator of `visit` outlive the reply; the rest does not.
struct Call {
    const Site* site = nullptr;
    s3::Context* context = nullptr;
    s3::Visit* visit = nullptr;
    const s3::RequestHead* head = nullptr;
    const Session* session = nullptr;           // null in an operation that is open to anybody
    std::vector<std::string> new_cookies = {};  // they go out with an error, too
    std::string vouched_for = {};  // whom a provider has just named, as PROVIDER:SUBJECT
    std::string claimed_key = {};  // that exists, and was given with a wrong secret

    [[nodiscard]] const s3::Identity& who() const { return session->caller.identity(); }
    [[nodiscard]] std::uint64_t now_ms() const { return context->metadata->clocks_now(); }
    // Its address, also behind a trusted proxy.
    [[nodiscard]] std::string_view client() const;
    // Where the user's programs reach S3, without a slash at its end: the public URL, or else a
    // guess. Empty: this node serves no S3.
    [[nodiscard]] std::string s3_url() const;

    // As in cookie.h. `kind` tells the cookies of the console apart.
    void set_cookie(std::string_view kind, std::string_view content);
    [[nodiscard]] std::vector<std::string> cookies(std::string_view kind) const;

    // For commands and records. `by`: null for somebody who is not signed in.
    [[nodiscard]] proto::Caller caller(std::string_view operation, const s3::Identity* by,
                                       const boost::json::object& details = {}) const;

    // The start of a line in the log of changes, as s3::change_record() makes it.
    [[nodiscard]] std::optional<base::LogRecord> change_record(std::string_view operation,
                                                               std::string_view error_code,
                                                               const s3::Identity& by) const;
    // Writes a line that needs no more than that.
    void log_change(std::string_view operation, const s3::Identity& by) const;
};

}  // namespace hamster::console
