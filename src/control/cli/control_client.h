// The client with which subcommands call an admin operation on a running node: over the Unix
// control socket of its data directory, or over HTTP with -endpoint (remote/endpoint.h). A
// subcommand does not notice which. An operation is identified by its handler function, from which
// admin::operation_of() finds its route. Calls block.
//
// During an upgrade the node may run another release. A field that it does not send has its default
// in the typed response, and -json prints the response as the node sent it.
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

// Returns the address of the socket in a data directory, as unix:/absolute/path.
std::string control_address(const std::string& data_dir);
// Returns the address at which to reach its node: the spare socket outside of the disks if the node
// has one (disks/spare_socket.h), or else control_address().
std::string address_of_node(const std::string& data_dir);

// Returns the error for a directory on whose control socket nobody listens, with the likely cause.
Error why_not_running(const std::string& data_dir);

// Sends one request and blocks, on event loops of its own. Errors are those of http::Client.
Result<http::Answer> exchange(http::ClientOptions client, http::Request request,
                              runtime::Micros step_timeout);

// A typed response, and the JSON that it was parsed from.
template <class Answer>
struct Reply : Answer {
    boost::json::value as_sent;

    // Returns a list of the response as raw JSON, in the order of the typed one. Empty if there is
    // none.
    [[nodiscard]] boost::json::array list_as_sent(std::string_view name) const {
        const boost::json::value* const list = as_sent.get_object().if_contains(name);
        return list != nullptr && list->is_array() ? list->get_array() : boost::json::array();
    }
};

// The flags that name the same node in the next command, for a hint: "-data-dir DIR".
std::string flags_of_node(const Args& args);

// Returns a JSON object. Fails with kUnavailable if no node is running there, and with kDenied if
// the caller is not authorized. Any other error of the node is kInvalid, and keeps its text.
Result<boost::json::value> call_node(const Args& args, const admin::Operation& operation,
                                     std::string body);

// Like call_node(), for the control socket at `address`. It does not explain why nobody listens.
Result<boost::json::value> call_socket_at(const std::string& address,
                                          const admin::Operation& operation, std::string body);

// Calls an operation on the node of -data-dir or -endpoint. Errors are those of call_node().
template <class CallType, class Request, class Answer>
Result<Reply<Answer>> ask(const Args& args, admin::Handler<CallType, Request, Answer> handler,
                          std::type_identity_t<Request> request = {}) {
    std::string payload;
    if constexpr (admin::HasPayload<Request>) payload = "\n" + std::move(request.payload);
    std::string body = boost::json::serialize(admin::to_json(std::move(request))) + payload;
    TRY_ASSIGN(boost::json::value json,
               call_node(args, admin::operation_of(handler), std::move(body)));
    TRY_ASSIGN(Answer answer, admin::from_json<Answer>(json));
    return Reply<Answer>{std::move(answer), std::move(json)};
}

// Prints `json` with -json, or else `text`, and a line feed. Returns kExitOk.
int show(const Args& args, Terminal& terminal, const boost::json::value& json,
         std::string_view text);

// Ends a subcommand with a single request. `text_of` formats the response for people. If operands
// and flags go into the request unchanged, plain() of plain_verb.h needs less code.
template <class CallType, class Request, class Answer, class TextOf>
Exit ask_and_show(const Args& args, Terminal& terminal,
                  admin::Handler<CallType, Request, Answer> handler,
                  std::type_identity_t<Request> request, TextOf text_of) {
    TRY_ASSIGN(const auto reply, ask(args, handler, std::move(request)));
    return show(args, terminal, reply.as_sent, text_of(reply));
}

// For ask_and_show() and plain().
inline std::string done_text(const admin::Nothing& /*answer*/) { return "Done."; }

}  // namespace hamster::cli
