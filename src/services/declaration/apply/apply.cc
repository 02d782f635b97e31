#include "declaration/apply/apply.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <optional>
#include <ranges>
#include <utility>

#include "declaration/apply/grants.h"
#include "declaration/apply/plan.h"
#include "iam/stops.h"
#include "meta/schema/level.h"
#include "s3/front/change_log.h"

namespace hamster::declaration {

using runtime::Task;

namespace {

// The limit on attempts for one resource. Of the nodes that try concurrently, one succeeds each
// time.
constexpr int kMostTries = 256;

// Adds the resource and its diff to the caller's details, so that the audit log says what has
// changed. An AttributingGroup puts this caller into each command that it proposes.
proto::Caller caller_with(proto::Caller caller, const ResourceChange& change) {
    boost::system::error_code ignored;
    const boost::json::value given = boost::json::parse(caller.details(), ignored);
    boost::json::object details = given.is_object() ? given.get_object() : boost::json::object();
    details.erase("dry_run");
    details[change.is_new ? "adds" : "changes"] = change.thing.text();
    details["lines"] = fmt::format("{}", fmt::join(change.lines, "\n"));
    caller.set_details(s3::details_text(details));
    return caller;
}

// Carries out the change of one resource. Each command is planned from a new view, and so builds on
// what others have done meanwhile.
class ResourceApplier {
  public:
    ResourceApplier(const Node* node, PlanContext at, const Item* item,
                    const ResourceChange& change)
        : node_(node),
          at_(std::move(at)),
          item_(item),
          attributing_(node->metadata,
                       caller_with(node->attributing != nullptr ? node->attributing->caller()
                                                                : proto::Caller(),
                                   change)) {}

    // Returns the latest `stopped_ms` of a key or user that was enabled again, or 0. Signatures
    // dated before it are invalid. The caller waits until that time has passed.
    Task<Result<std::uint64_t>> run() {
        std::uint64_t resumes_ms = 0;
        for (int tried = 0; tried < kMostTries; ++tried) {
            CO_TRY_ASSIGN(at_.view, co_await node_->metadata->view());
            auto work = [this] { return item_->next(at_); };
            CO_TRY_ASSIGN(proto::Command command,
                          co_await runtime::run_blocking(&node_->control->pool, work,
                                                         runtime::WorkKind::kComputes));
            if (command.body_case() == proto::Command::BODY_NOT_SET) co_return resumes_ms;
            const proto::Credential& key = command.change_access().put_key().credential();
            resumes_ms = std::max(
                {resumes_ms, iam::resumes_at(command), key.is_inactive() ? 0 : key.stopped_ms()});
            CO_TRY(co_await take(std::move(command)));
        }
        co_return fail(Code::kUnavailable, "others keep changing it");
    }

    // What run() has found that the plan could not know.
    [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  private:
    Task<Result<proto::Answer>> propose(proto::Command command) {
        if (!command.has_put_alert() && !command.has_delete_alert()) {
            CO_TRY(co_await node_->steps->announce_expected_write(&attributing_, &command));
            auto answer = co_await attributing_.propose(std::move(command));
            co_return answer;
        }
        CO_TRY_ASSIGN(feed::AlertCommit done,
                      co_await node_->steps->commit_alert(&attributing_, std::move(command)));
        warnings_ = std::move(done.warnings);
        co_return std::move(done.answer);
    }

    // Commits one command. Losing a race is no error: the next command is planned from the new
    // state.
    Task<Result<void>> take(proto::Command command) {
        if (command.has_put_master_key()) {
            auto made = co_await node_->steps->create_master_key(&attributing_,
                                                                 command.put_master_key().name());
            if (made || made.error().code == Code::kAlreadyExists) co_return Result<void>{};
            co_return std::unexpected(made.error());
        }
        if (command.has_set_encryption()) {
            const bool is_on = command.set_encryption().encryption().is_on();
            CO_TRY(co_await node_->steps->set_encryption(&attributing_, is_on));
            co_return Result<void>{};
        }
        if (command.change_access().has_put_key()) {
            CO_TRY(co_await node_->steps->prepare_key_id(&attributing_, item_->thing.name));
        }
        // A new user or role must not inherit what policies grant to a deleted one of its name.
        CO_TRY_ASSIGN(auto newcomer, at_.new_principal_in(command));
        if (newcomer) {
            const auto ended = co_await iam::revoke_stale_grants(
                node_->metadata, &node_->control->pool, at_.view, std::move(*newcomer));
            if (!ended) co_return std::unexpected(ended.error().as_error());
        }
        CO_TRY_ASSIGN(const proto::Answer answer, co_await propose(std::move(command)));
        switch (answer.status()) {
            case proto::Answer::OK:
            case proto::Answer::ACCESS_CHANGED:
            case proto::Answer::SECRET_CHANGED:
            case proto::Answer::SETTING_CHANGED:
            case proto::Answer::NO_SUCH_TARGET:
            case proto::Answer::BUCKET_ALREADY_EXISTS:
            case proto::Answer::BUCKET_ALREADY_OWNED_BY_YOU:
                co_return Result<void>{};
            default:
                co_return fail(Code::kConflict, why_refused(answer));
        }
    }

    const Node* node_;
    PlanContext at_;
    const Item* item_;
    meta::AttributingGroup attributing_;
    std::vector<std::string> warnings_;
};

// A declaration without a name of its own must not end the grants of another one by mistake. Its
// predecessor is the earlier file whose records it takes over, and namesakes are other files with
// its file name.
Result<void> check_is_same(const DeclarationName& name, const GrantRecords& grants,
                           const Plan& plan, const std::string& source) {
    constexpr std::size_t kMostShown = 5;
    using Origin = DeclarationName::Origin;
    const std::string& predecessor = grants.succession().predecessor;
    const bool has_other_path = !predecessor.empty() && is_path_name(name.text);
    if (!plan.ended.empty() && !predecessor.empty() &&
        short_name_of(predecessor) != short_name_of(name.text)) {
        const std::string text = fmt::format(
            "it has a new `name`, and lacks what {} has granted without one: {}. To end that, "
            "apply it once without the name. If that was another declaration, name that one first",
            predecessor, fmt::join(plan.ended | std::views::take(kMostShown), ", "));
        return std::unexpected(error_of_faults(source, {{0, text}}));
    }
    const bool is_same = name.origin == Origin::kGiven ||
                         (name.origin == Origin::kFile && (grants.overlaps() || grants.is_empty()));
    if (plan.ended.empty() || (is_same && !has_other_path)) return {};
    const std::string text = fmt::format(
        "it has no `name`, and lacks what the declaration {} has granted: {}{}. To end that, "
        "add the line `name: {}`. If this is another declaration, give it another name",
        has_other_path ? predecessor : name.text,
        fmt::join(plan.ended | std::views::take(kMostShown), ", "),
        plan.ended.size() > kMostShown ? ", and more" : "", short_name_of(name.text));
    return std::unexpected(error_of_faults(source, {{0, text}}));
}

void warn_of_namesakes(const GrantRecords& grants, Plan* plan) {
    const std::vector<std::string>& namesakes = grants.succession().namesakes;
    if (namesakes.empty()) return;
    plan->answer.warnings.push_back(
        fmt::format("it has no resource in common with {}, so it is another declaration, and ends "
                    "none of the grants there",
                    fmt::join(namesakes, " or ")));
}

Task<Result<void>> commit_records(const Node* node, std::vector<proto::Command> commands) {
    for (proto::Command& command : commands) {
        CO_TRY_ASSIGN(const auto answer, co_await node->metadata->propose(std::move(command)));
        if (answer.status() != proto::Answer::OK)
            co_return fail(Code::kConflict, why_refused(answer));
    }
    co_return Result<void>{};
}

Task<Result<void>> settle_records(const Node* node, const GrantRecords* grants) {
    CO_TRY_ASSIGN(const meta::View view, co_await node->metadata->view());
    auto work = [&] { return grants->after(view); };
    CO_TRY_ASSIGN(auto commands, co_await runtime::run_blocking(&node->control->pool, work,
                                                                runtime::WorkKind::kComputes));
    auto committed = co_await commit_records(node, std::move(commands));
    co_return committed;
}

// Returns nullopt if nothing is recorded for the declaration, as when the cluster's level (its
// format version) is too low.
Result<std::optional<GrantRecords>> records_of(const meta::View& view, const DeclarationName& name,
                                               const Declaration& declaration) {
    TRY_ASSIGN(const proto::Level level, view.level());
    if (name.text.empty() || level.level() < meta::kRecordsGrantsFrom) return std::nullopt;
    return GrantRecords::of(view, name, declaration);
}

}  // namespace

Task<Result<void>> adopt_grants(const Node* node, const Declaration* declaration,
                                DeclarationName name) {
    CO_TRY_ASSIGN(const meta::View view, co_await node->metadata->view());
    auto work = [&] { return records_of(view, name, *declaration); };
    auto read =
        co_await runtime::run_blocking(&node->control->pool, work, runtime::WorkKind::kComputes);
    // Only an empty declaration is refused here, and that has nothing to record.
    if (!read && read.error().code == Code::kInvalid) co_return Result<void>{};
    CO_TRY_ASSIGN(const auto grants, std::move(read));
    if (!grants || grants->is_known()) co_return Result<void>{};
    auto settled = co_await settle_records(node, &*grants);
    co_return settled;
}

Task<Result<Applied>> apply_declaration(const Node* node, const Declaration* declaration,
                                        ApplyOptions options, DeclarationName name) {
    CO_TRY_ASSIGN(auto viewed, co_await node->metadata->view());
    Declaration wanted;
    std::optional<GrantRecords> grants;
    PlanContext at{node, &wanted, std::move(viewed), options.caller, options.force, 0};
    at.is_start = options.is_start;
    std::vector<proto::Command> announced;
    auto work = [&]() -> Result<Plan> {
        wanted = *declaration;
        TRY_ASSIGN(DeclarationIndex survey, DeclarationIndex::of(at.view, wanted));
        at.survey = std::make_shared<const DeclarationIndex>(std::move(survey));
        TRY_ASSIGN(grants, records_of(at.view, name, wanted));
        if (!grants) return plan_of(at, options.source);
        grants->resume(&wanted);
        at.grants = &*grants;
        TRY_ASSIGN(Plan planned, plan_of(at, options.source));
        TRY(check_is_same(name, *grants, planned, options.source));
        warn_of_namesakes(*grants, &planned);
        announced = grants->before();
        return planned;
    };
    CO_TRY_ASSIGN(Plan plan, co_await runtime::run_blocking(&node->control->pool, work,
                                                            runtime::WorkKind::kComputes));
    // Each change leaves its own audit record, so the request needs none.
    if (node->attributing != nullptr) node->attributing->waive_record();
    if (options.dry_run) co_return std::move(plan.answer);
    CO_TRY(co_await commit_records(node, std::move(announced)));
    std::uint64_t resumes_ms = 0;
    for (std::size_t i = 0; i < plan.items.size(); ++i) {
        const ResourceChange& change = plan.answer.changes[i];
        // What clients write into a new bucket at once is meant to fall under its rules.
        at.is_forced = options.force || change.is_new;
        ResourceApplier applier(node, at, &plan.items[i], change);
        const auto done = co_await applier.run();
        if (!done) {
            const Code code = done.error().code;
            co_return fail(code == Code::kInvalid ? Code::kConflict : code,
                           fmt::format("{}: {}. Only {} of {} changes are made: apply {} again",
                                       change.thing.text(), done.error().context, i,
                                       plan.items.size(), options.source));
        }
        resumes_ms = std::max(resumes_ms, *done);
        for (const std::string& text : applier.warnings())
            plan.answer.warnings.push_back(change.thing.text() + ": " + text);
    }
    if (grants) {
        CO_TRY(co_await settle_records(node, &*grants));
    }
    co_await iam::wait_until_after_stop(&node->control->clock, resumes_ms);
    co_return std::move(plan.answer);
}

}  // namespace hamster::declaration
