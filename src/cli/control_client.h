// Asks the running node for an admin operation: over the control socket of its data directory, or
// at an endpoint (remote/endpoint.h). A verb does not notice which. An operation is named by its
// handler; the table (admin/operation.h) has its route.
//
// During an upgrade the node may be of another release. A field that it does not send has its
// default in the typed answer, and -json prints what the node sent, not what was read from it.
#pragma once

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "admin/operation.h"
#include "base/result.h"
#include "cli/args.h"
#include "cli/terminal.h"
#include "http/client.h"

namespace hamster::cli {

// unix:/absolute/path of the socket in a data directory.
std::string control_address(const std::string& data_dir);
// Where to ask its node: there, unless it also listens where no disk can fail.
std::string address_of_node(const std::string& data_dir);

// Nobody listens on the control socket of this directory, as far as this user can tell.
Error why_not_running(const std::string& data_dir);

// One request, on loops of its own. Errors as http::Client.
Result<http::Answer> exchange(http::ClientOptions client, http::Request request,
                              runtime::Micros patience);

// An answer, and the JSON that it was read from.
template <class Answer>
struct Reply : Answer {
    boost::json::value as_sent;

    // A list in the answer, element for element as the typed one. Empty if there is none.
    [[nodiscard]] boost::json::array list_as_sent(std::string_view name) const {
        const boost::json::value* const list = as_sent.get_object().if_contains(name);
        return list != nullptr && list->is_array() ? list->get_array() : boost::json::array();
    }
};

// The flags that name the same node in the next command, for a hint: "-data-dir DIR".
std::string flags_of_node(const Args& args);

// Answers a JSON object. kUnavailable: no node is running there. kDenied: this caller may not ask.
// Another error of the node is kInvalid, and keeps its text.
Result<boost::json::value> call_node(const Args& args, const admin::Operation& operation,
                                     std::string body);

// Asks the node of -data-dir or -endpoint. Errors as call_node().
template <class Parts, class Request, class Answer>
Result<Reply<Answer>> ask(const Args& args, admin::Handler<Parts, Request, Answer> handler,
                          std::type_identity_t<Request> request = {}) {
    std::string payload;
    if constexpr (admin::HasPayload<Request>) payload = "\n" + std::move(request.payload);
    std::string body = boost::json::serialize(admin::to_json(std::move(request))) + payload;
    TRY_ASSIGN(boost::json::value json,
               call_node(args, admin::operation_of(handler), std::move(body)));
    TRY_ASSIGN(Answer answer, admin::from_json<Answer>(json));
    return Reply<Answer>{std::move(answer), std::move(json)};
}

// Says what went wrong; the exit code, which is another one when no node is running.
int report_failure(Terminal& terminal, const Error& error);

// Prints `json` with -json, else `text`; and a line feed. Answers kExitOk.
int show(const Args& args, Terminal& terminal, const boost::json::value& json,
         std::string_view text);

// A whole verb of one request. `text_of` turns the answer into the text for people.
template <class Parts, class Request, class Answer, class TextOf>
int ask_and_show(const Args& args, Terminal& terminal,
                 admin::Handler<Parts, Request, Answer> handler,
                 std::type_identity_t<Request> request, TextOf text_of) {
    const auto reply = ask(args, handler, std::move(request));
    if (!reply) return report_failure(terminal, reply.error());
    return show(args, terminal, reply->as_sent, text_of(*reply));
}

// For ask_and_show().
inline std::string done_text(const admin::Nothing& /*answer*/) { return "Done."; }

}  // namespace hamster::cli
