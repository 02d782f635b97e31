#include "lone/run.h"

#include <fmt/format.h>

#include <utility>

#include "base/assert.h"

namespace hamster::simulation::lone {

void Scenario::say(const std::string& text) {
    if (verbose_) fmt::print(stderr, "[{:>10} us] {}\n", sim_.now().us, text);
}

Micros Scenario::some(std::int64_t low_ms, std::int64_t high_ms) {
    const auto span = static_cast<std::uint64_t>((high_ms - low_ms) * 1000 + 1);
    return Micros(low_ms * 1000 + static_cast<std::int64_t>(random_.below(span)));
}

Task<void> Scenario::work(int number, int operations) {
    Worker* worker = workers_[static_cast<std::size_t>(number)].get();
    if (number == 0) {
        co_await worker->make_bucket();
        bucket_made_.set();
    }
    co_await bucket_made_.wait();
    co_await worker->run(operations);
    --working_;
}

void Scenario::spawn_workers(int first, int count, int operations) {
    for (int i = first; i < first + count; ++i) {
        workers_.push_back(std::make_unique<Worker>(&stage_, plan_.seed, i));
        ++working_;
        runtime::spawn(stage_.world->executor, gate_, "worker", work(i, operations));
    }
}

Task<void> Scenario::then_flag(Task<void> task, bool* done) {
    co_await std::move(task);
    *done = true;
}

// A checker's requests against a healthy node.
void Scenario::run_checker(Task<void> task) {
    auto done = std::make_shared<bool>(false);
    runtime::spawn(stage_.world->executor, gate_, "checker",
                   then_flag(std::move(task), done.get()));
    if (!wait([&] { return *done || is_down_; }, kRunLimit) && !report_.failed()) {
        report_.violation("I10", "the final requests do not end");
    }
    // Frames that still run refer to the flag.
    wait([&] { return *done; }, seconds(300));
    held_.push_back(std::move(done));
}

void Scenario::workload() {
    spawn_workers(0, plan_.workers, plan_.operations);
    const runtime::Time end = sim_.now() + kRunLimit;
    int left = plan_.faults;
    while (working_ > 0 && !report_.failed() && sim_.now() < end) {
        wait([this] { return working_ == 0 || is_down_; }, some(1, 150));
        if (report_.failed()) return;
        if (has_bad_media_ && media_.chance(is_down_ ? 70 : 15)) damage_media();
        if (is_down_) {
            sim_.run_for(some(0, 300));
            if (!start()) return;
            continue;
        }
        // A poisoned node says so; an operator restarts it.
        if (stage_.server_errors > errors_at_boot_ + 6) {
            reached("restart.poisoned");
            down();
            continue;
        }
        if (windows_open_ && chance(30)) end_windows();
        if (left == 0) {
            if (!windows_open_) break;
            continue;
        }
        --left;
        begin_phase("fault");
        inject();
    }
}

// The faults stop; whoever is wounded is restarted; from here on every promise is due.
void Scenario::heal() {
    say("heal");
    begin_phase("heal");
    end_windows();
    machine_.disarm_crash();
    if (!is_down_ && errors_happened_) down();
    if (std::exchange(has_bad_sectors_, false)) machine_.make_readable();
    // Slow operations end; otherwise what I10 grants.
    sim_.run_for(plan_.has(Fault::kSlowDisk) ? seconds(15) : seconds(4));
    lingers_ = false;
    tell();
    if (is_down_ && !start()) return;
    stage_.healthy = true;
    spawn_workers(plan_.workers, 2, 6);
    if (!wait([this] { return working_ == 0; }, kRunLimit) && !report_.failed()) {
        report_.violation("I10", "clients wait for ever");
    }
}

void Scenario::verify() {
    workers_.push_back(std::make_unique<Worker>(&stage_, plan_.seed, 1000));
    Worker* const checker = workers_.back().get();
    run_checker(checker->verify_all());
    if (report_.failed() || !plan_.power_cut_last) return;
    reached("crash.after-verify");
    down();
    if (!start()) return;
    run_checker(checker->verify_all());
}

RunResult Scenario::run() {
    say(plan_.text());
    init();
    if (!report_.failed() && start()) workload();
    if (!report_.failed() && !refused_for_good_ && plan_.log_rot && rot_log()) {
        if (start()) reached("refused.log-rot-survived");
    }
    if (!report_.failed() && !refused_for_good_ && hurts_metadata(plan_)) hurt_metadata();
    if (!report_.failed() && !refused_for_good_) heal();
    if (!report_.failed() && !refused_for_good_) verify();
    if (!report_.failed() && !refused_for_good_) check_space();
    if (!report_.failed() && !refused_for_good_ && node_) clean_stop();
    stage_.stop = true;
    down();
    // Whoever still waits for the node learns that it is gone.
    const bool quiet = sim_.run_until([this] { return gate_.count() == 0; }, std::chrono::hours(1));
    HAMSTER_ASSERT(quiet, plan_.seed, gate_.count());
    RunResult outcome;
    outcome.trace_hash = sim_.trace_hash();
    outcome.simulated_us = static_cast<std::uint64_t>(sim_.now().us);
    outcome.requests = stage_.completed;
    outcome.violation = report_.first();
    outcome.points = report_.points();
    return outcome;
}

}  // namespace hamster::simulation::lone
