// An Environment for the tests of the engine. It plays a node named n1 and a person, and records
// what the engine does to them. Time passes only by waits.
#pragma once

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/ops/disks/disks.h"
#include "repair/engine.h"

namespace hamster::repair::testing {

class ScriptedNode final : public Environment {
  public:
    using State = NodeProcess::State;

    ScriptedNode() {
        status.here.node = "n1";
        status.here.ready = true;
        status.assessment.emplace();
        status.cluster.emplace().view.emplace();
        add_member("n1");
        report.node = "n1";
        report.members = 1;
    }

    Outcome run(Mode mode = Mode::kInteractive) { return run_repair_blocking(this, mode); }

    std::vector<admin::MemberStatus>& members() { return status.cluster->view->members; }
    admin::MemberStatus& add_member(std::string name,
                                    admin::MemberState its_state = admin::MemberState::kUp) {
        members().push_back({.node = std::move(name), .state = its_state});
        return members().back();
    }
    void raise(admin::AlarmId id, std::string subject = "n1") {
        alarms_.raise(id, std::move(subject), "something is wrong");
        status.assessment->alarms = alarms_.all();
    }
    void end_alarms() {
        alarms_ = {};
        status.assessment->alarms.clear();
    }
    void refuse_starts(Reason reason) {
        process.state = State::kStopped;
        obstacle = reason;
    }
    template <class Message>
    void answer(const std::string& route, Message message) {
        responses[route] = boost::json::serialize(admin::to_json(std::move(message)));
    }
    void agree_to(const std::vector<Topic>& topics) {
        for (const Topic topic : topics) answers[topic] = {.is_yes = true};
    }
    [[nodiscard]] bool has_done(const std::string& event) const {
        return std::ranges::contains(events, event);
    }
    [[nodiscard]] bool has_asked(Topic topic) const {
        return std::ranges::contains(questions, topic, &Question::topic);
    }

    runtime::Task<Result<NodeProcess>> observe() override { co_return process; }

    runtime::Task<Result<std::string>> call(std::string route, std::string request) override {
        if (process.state != State::kServing) co_return fail(Code::kClosed, "no node answers");
        if (route == "GET /v1/status") {
            answer(route, status);
        } else if (route == "POST /v1/disks") {
            answer(route, admin::DiskList{.nodes = {{.node = "n1", .disks = members()[0].disks}}});
        } else {
            requests[route] = std::move(request);
            happen(route);
        }
        if (!responses.contains(route)) co_return fail(Code::kUnavailable, "not now");
        co_return responses.at(route);
    }

    runtime::Task<Result<void>> start(bool accepts_lost_segments) override {
        happen(accepts_lost_segments ? "start without segments" : "start");
        if (is_locked) co_return fail(Code::kConflict, "another process holds the lock");
        if (obstacle != Reason::kNone)
            co_return fail(Code::kPrecondition, obstacle, "it is broken");
        process.state = State::kServing;
        co_return Result<void>{};
    }

    runtime::Task<Result<void>> stop() override {
        if (!can_stop) co_return fail(Code::kUnsupported, "Stop it yourself");
        happen("stop");
        process.state = State::kStopped;
        co_return Result<void>{};
    }

    runtime::Task<Result<OfflineReport>> run_offline(OfflineStep step) override {
        if (!step.remedy) co_return report;
        if (process.state == State::kServing) co_return fail(Code::kConflict, "it is locked");
        if (!step.path.empty() && step.path == bad_path)
            co_return fail(Code::kNotFound, "there is no such file");
        if (!step.is_preview) happen(std::string(admin::remedy_name(*step.remedy)));
        co_return report;
    }

    runtime::Task<Answer> ask(Question question) override {
        happen(std::string(question_text(question.topic)));
        questions.push_back(question);
        co_return answers[question.topic];
    }

    void tell(Notice notice) override { told += notice.text + "\n"; }

    runtime::Task<bool> wait(runtime::Micros time) override {
        now += time;
        if (on_wait) on_wait();
        co_return now < interrupted_at;
    }

    NodeProcess process{.state = State::kServing};
    Reason obstacle = Reason::kNone;
    bool can_stop = true;
    bool is_locked = false;  // by a process that does not answer
    admin::Status status;
    OfflineReport report;
    std::string bad_path;
    std::map<std::string, std::string> responses;          // by route; any other call is refused
    std::map<Topic, Answer> answers;                       // any other question gets a no
    std::map<std::string, std::function<void()>> effects;  // by event
    std::function<void()> on_wait;
    runtime::Micros interrupted_at = std::chrono::hours(10);

    // The questions, starts, stops, routes, and the names of the remedies that ran offline.
    std::vector<std::string> events;
    std::vector<Question> questions;
    std::map<std::string, std::string> requests;  // the last one of each route
    std::string told;
    runtime::Micros now{};

  private:
    void happen(const std::string& event) {
        events.push_back(event);
        if (effects.contains(event)) effects.at(event)();
    }

    admin::Alarms alarms_;
};

}  // namespace hamster::repair::testing
