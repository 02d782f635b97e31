// Turns a failed request to a remote node (-endpoint) into an error message that names the likely
// cause and what to do. The server there may not be a Hamster node at all, so little of its
// response is quoted, and control characters are escaped. Pure.
//
// kUnavailable means that no node was reached, and kDenied that a retry will not help.
#pragma once

#include <cstdint>

#include "admin/control_socket.h"
#include "admin/operation.h"
#include "base/result.h"
#include "cli/remote/endpoint.h"
#include "http/client.h"

namespace hamster::cli {

// `error` is that of http::Client.
Error why_no_answer(const Endpoint& endpoint, const admin::Operation& operation,
                    const Error& error);

// For a response that is not the JSON of a node's admin API.
Error why_no_node(const Endpoint& endpoint, const http::Answer& answer);

// For a node's response with status 401 or 403. `unix_ms` is the time of this machine.
Error why_denied(const Endpoint& endpoint, const http::Head& head, const admin::Failure& failure,
                 std::uint64_t unix_ms);

}  // namespace hamster::cli
