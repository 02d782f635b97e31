// Sessions of the console (docs/adr/0037). A session is a sealed cookie that names a key, so it is
// valid on every node and ends with this key. The cookie alone opens nothing, because browsers send
// it to every port of the host: each request must also show a value that only the page has got.
#pragma once

#include <cstdint>
#include <string>

#include "admin/fields.h"
#include "iam/fault.h"
#include "meta/view/view.h"
#include "s3/auth/authenticator.h"

namespace hamster::console {

struct Call;

inline constexpr std::uint64_t kIdleSessionMs = 60ULL * 60 * 1000;  // since it was last renewed
inline constexpr std::uint64_t kLongestSessionMs = 12 * kIdleSessionMs;

inline constexpr iam::FaultCode kNotSignedIn{"NotSignedIn", 401};
inline constexpr iam::FaultCode kForeignPage{"ForeignPage", 403};
inline constexpr iam::FaultCode kTooManyAttempts{"TooManyAttempts", 429};

// What the cookie holds.
struct SessionRecord {
    std::string id;  // 16 random bytes, in hex
    std::uint64_t ends_ms = 0;
    std::uint64_t latest_ms = 0;  // no renewal goes beyond it
    std::string origin;           // of the page that signed in
    std::string access_key_id;
    std::string mark;         // as in s3::SessionClaim, in hex
    bool is_sign_on = false;  // KeyIs::kOfSession
    admin::Fields fields() {
        return {{"id", &id},
                {"ends_ms", &ends_ms},
                {"latest_ms", &latest_ms},
                {"origin", &origin},
                {"access_key_id", &access_key_id},
                {"mark", &mark},
                {"is_sign_on", &is_sign_on}};
    }
};

struct Session {
    SessionRecord record;
    s3::VerifiedSession caller;
};

// What the page keeps. Neither is of use without the cookie.
struct Entry {
    std::string token;   // for the header X-Hamster-Token
    std::string ticket;  // for the parameter x-ticket, which only reads
    admin::Fields fields() { return {{"token", &token}, {"ticket", &ticket}}; }
};

// Of a request that has no session yet: whether it comes from the console's own page.
iam::Outcome<> check_own_page(const s3::RequestHead& head);
// Counts an attempt to sign in. `key`: empty if there is none. TooManyAttempts.
iam::Outcome<> count_attempt(const Call& call, std::string_view key);

enum class KeyIs : std::uint8_t {
    kOfUser,
    kOfSession,  // a temporary one that was made for it, and is erased when it signs out
};
// Sets the cookie, and writes a line to the log of changes.
runtime::Task<iam::Outcome<Entry>> begin_session(Call* call, s3::SessionClaim claim,
                                                 KeyIs key = KeyIs::kOfUser);
// The session that the request is part of. NotSignedIn, ForeignPage.
runtime::Task<iam::Outcome<Session>> find_session(const Call* call);
Result<bool> is_signed_out(const meta::View& view, const SessionRecord& record);
// Answers its new end.
std::uint64_t renew_session(Call* call);
// Deletes the cookie, even if it fails. Answers whether copies of the cookie are worthless too.
runtime::Task<iam::Outcome<bool>> end_session(Call* call);

}  // namespace hamster::console
