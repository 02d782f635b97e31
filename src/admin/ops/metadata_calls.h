// How admin operations use the metadata. Whatever may read many rows runs on the
// pool, because the control loop also commits every write.
#pragma once

#include <functional>
#include <utility>

#include "admin/fields.h"
#include "admin/operation.h"
#include "iam/change.h"

namespace hamster::admin {

// If the metadata refuses the command, the error has the code `if_refused`.
inline runtime::Task<Result<Nothing>> commit(Call* node, proto::Command command,
                                             Code if_refused = Code::kConflict) {
    auto proposed = co_await node->changes()->propose(std::move(command));
    CO_TRY_ASSIGN(const proto::Answer answer, proposed);
    if (answer.status() != proto::Answer::OK) co_return fail(if_refused, answer.detail());
    co_return Nothing{};
}

// From a linearizable view, as background work.
template <class Answer>
runtime::Task<Result<Answer>> read_on_pool(Call* node,
                                           std::function<Result<Answer>(const meta::View&)> read) {
    auto viewed = co_await node->metadata->view();
    CO_TRY(viewed);
    auto work = [&read, &viewed] { return read(*viewed); };
    auto answer =
        co_await runtime::run_blocking(&node->control->pool, work, runtime::WorkKind::kBackground);
    co_return answer;
}

// As iam::change(), with an answer. `plan` may run more than once; its last answer counts.
template <class Answer>
runtime::Task<Result<Answer>> plan_and_commit(
    Call* node, Caller caller,
    std::function<iam::Outcome<Answer>(const meta::View&, proto::Command*)> plan) {
    Answer answer;
    iam::Plan keep = [&](const meta::View& view, proto::Command* command) -> iam::Outcome<> {
        TRY_ASSIGN(answer, plan(view, command));
        return {};
    };
    auto changed =
        co_await iam::change(node->changes(), &node->control->pool, std::move(keep), caller);
    if (!changed) co_return std::unexpected(changed.error().as_error());
    co_return answer;
}

// The same for a plan that only reads. It is no background work: rights are looked up before they
// are taken away.
template <class Answer>
runtime::Task<Result<Answer>> plan_to_read(
    Call* node, std::function<iam::Outcome<Answer>(const meta::View&)> read) {
    return plan_and_commit<Answer>(
        node, nullptr,
        [read = std::move(read)](const meta::View& view, proto::Command*) { return read(view); });
}

}  // namespace hamster::admin
