// What the handler of a route works with: one request whose signature and body are verified, on its
// I/O loop. Nothing is authorized yet: the operations that a handler asks do that, as its caller,
// and they write the records.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "admin/operation.h"
#include "iam/fault.h"
#include "mcadmin/door.h"

namespace hamster::mcadmin {

inline constexpr std::string_view kVia = "mc-admin";  // in logs and records

inline constexpr iam::FaultCode kInvalidArgument{"XMinioAdminInvalidArgument", 400};
inline constexpr iam::FaultCode kBadBody{"XMinioAdminConfigBadJSON", 400};
inline constexpr iam::FaultCode kNotFound{"XMinioAdminNotFound", 404};
inline constexpr iam::FaultCode kConflict{"XMinioAdminConflict", 409};
inline constexpr iam::FaultCode kUnavailable{"ServiceUnavailable", 503};

// A fault goes out as MinIO's JSON, with its code, status and message.
using Answered = runtime::Task<iam::Outcome<s3::Reply>>;

s3::Reply json_reply(const boost::json::value& json);
// kBadBody.
iam::Outcome<boost::json::object> object_in(std::string_view text);

// All pointers outlive the handler.
struct Call {
    Shared* shared = nullptr;
    s3::Context* context = nullptr;
    s3::Visit* visit = nullptr;
    const s3::RequestHead* head = nullptr;
    const s3::VerifiedSession* signer = nullptr;
    std::string body = {};                                 // as it was sent
    mutable std::optional<crypto::BoxKey> body_key = {};   // it serves for the reply, too
    mutable const admin::Operation* last_asked = nullptr;  // for the record of a refusal

    [[nodiscard]] const s3::Identity& who() const { return signer->identity(); }
    // Of the URL. Empty: it is missing.
    [[nodiscard]] std::string param(std::string_view name) const;
    // This request as the authorizer takes it, without its parameters.
    [[nodiscard]] s3::VerifiedQuery query(std::string_view method = "POST") const;

    // AccessDenied, unless the caller may ask for this operation. It comes before open_body().
    runtime::Task<iam::Outcome<>> admit(const admin::Operation* operation) const;
    // Decrypts the body. kBadBody, SlowDown.
    runtime::Task<iam::Outcome<std::string>> open_body() const;
    // Status 200 with `text`, encrypted. After open_body() it cannot fail; else SlowDown.
    Answered sealed_reply(std::string text) const;

    // Runs an admin operation. The fault is AccessDenied, kInvalidArgument, kNotFound, kConflict or
    // one of the server, with the operation's message.
    runtime::Task<iam::Outcome<boost::json::value>> ask(const admin::Operation* operation,
                                                        boost::json::value request) const;
    template <class Parts, class Request, class Answer>
    runtime::Task<iam::Outcome<Answer>> ask(admin::Handler<Parts, Request, Answer> handler,
                                            Request request) const {
        auto json = co_await ask(&admin::operation_of(handler), admin::to_json(std::move(request)));
        CO_TRY(json);
        CO_TRY_ASSIGN(Answer answer, admin::from_json<Answer>(*json));
        co_return answer;
    }
};

}  // namespace hamster::mcadmin
