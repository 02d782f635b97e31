#include "admin/control.h"

#include <boost/json/serialize.hpp>
#include <utility>

#include "admin/backend.h"
#include "admin/change_log.h"
#include "base/node_names.h"

namespace hamster::admin {

using runtime::Task;

namespace {

HttpAnswer json_answer(int status, std::string body) {
    HttpAnswer answer;
    answer.status = status;
    answer.content_type = "application/json";
    answer.body = std::move(body) + "\n";
    return answer;
}

int status_of(Code code) {
    switch (code) {
        case Code::kInvalid:
            return 400;
        case Code::kNotFound:
            return 404;
        case Code::kAlreadyExists:
        case Code::kPrecondition:
        case Code::kConflict:
        case Code::kDenied:
            return 409;
        case Code::kNoSpace:
            return 507;
        case Code::kUnavailable:
        case Code::kUnknownOutcome:
            return 503;
        default:
            return 500;
    }
}

HttpAnswer failure_answer(int status, Failure failure) {
    return json_answer(status, boost::json::serialize(to_json(std::move(failure))));
}

HttpAnswer error_answer(const Error& error) {
    return failure_answer(status_of(error.code), {std::string(base::to_string(error.code)),
                                                  base::with_node_names(error.context)});
}

}  // namespace

Task<HttpAnswer> Control::handle(HttpRequest request) {
    const Operation* const operation = operation_at(request.path);
    if (operation == nullptr) {
        co_return error_answer({Code::kNotFound, "this node does not know " + request.path});
    }
    if (request.method != operation->method) {
        HttpAnswer answer = failure_answer(405, {"method", "wrong method"});
        answer.headers.emplace_back("Allow", operation->method);
        co_return answer;
    }
    if (operation->has(kAfterStart) && !node_->has_started()) {
        co_return error_answer({Code::kUnavailable, "the node is starting"});
    }
    std::optional<Change> change;
    if (operation->has(kChanges)) {
        change.emplace(*operation, request.body,
                       request.from != nullptr ? request.from->local_peer() : std::nullopt);
    }
    auto performed = co_await operation->perform(operation, node_, std::move(request.body));
    if (const auto record = change ? change->record(performed) : std::nullopt) record->write();
    if (!performed) co_return error_answer(performed.error());
    co_return json_answer(200, std::move(*performed));
}

std::size_t Control::max_body_bytes(std::string_view path) const {
    const Operation* const operation = operation_at(path);
    return operation == nullptr ? kMaxBodyBytes : operation->max_body_bytes;
}

}  // namespace hamster::admin
