#include "runtime/real/pool.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <atomic>
#include <latch>
#include <string>

#include "runtime/real/priority.h"

namespace hamster::runtime::real {
namespace {

TEST(ThreadPool, CalculationsLeaveThreadsForWorkThatWaits) {
    std::latch go(1);
    std::latch waited(1);
    std::latch calculated(3);
    std::atomic<int> at_once{0};
    std::atomic<int> most{0};
    ThreadPool pool(2, 1);
    for (int i = 0; i < 3; ++i) {
        pool.post(
            [&] {
                most = std::max(most.load(), ++at_once);
                go.wait();
                --at_once;
                calculated.count_down();
            },
            WorkKind::kComputes);
    }
    // All calculations are held up, and still this runs.
    pool.post([&] { waited.count_down(); }, WorkKind::kWaits);
    waited.wait();
    go.count_down();
    calculated.wait();
    EXPECT_EQ(most.load(), 1);
}

TEST(ThreadPool, CallsThatHangLeaveThreadsForCalculations) {
    std::latch go(1);
    std::latch waited(5);
    std::atomic<int> finished{0};
    ThreadPool pool(3, 1, 2);
    const auto hang = [&] {
        go.wait();
        ++finished;
        waited.count_down();
    };
    for (int i = 0; i < 5; ++i) pool.post(hang, WorkKind::kWaits);
    pool.post([&] { go.count_down(); }, WorkKind::kComputes);
    waited.wait();
    EXPECT_EQ(finished.load(), 5);
}

TEST(ThreadPool, TheOldestJobGoesFirst) {
    std::latch go(1);
    std::latch done(5);
    std::string order;  // of one thread
    ThreadPool pool(1, 1);
    pool.post([&] { go.wait(); }, WorkKind::kWaits);
    for (const char name : {'a', 'B', 'c', 'D', 'e'}) {
        const bool computes = name < 'a';
        pool.post(
            [&order, &done, name] {
                order.push_back(name);
                done.count_down();
            },
            computes ? WorkKind::kComputes : WorkKind::kWaits);
    }
    go.count_down();
    done.wait();
    EXPECT_EQ(order, "aBcDe");
}

TEST(ThreadPool, WorkInTheBackgroundMakesWayAndTakesNoThreadOfTheOthers) {
    const auto niceness = [] { return ::getpriority(PRIO_PROCESS, 0); };
    std::latch served(1);
    std::latch done(1);
    int of_scan = 0;
    int of_request = 0;
    ThreadPool pool(1, 1);
    pool.post(
        [&] {
            of_scan = niceness();
            served.wait();
            done.count_down();
        },
        WorkKind::kBackground);
    pool.post(
        [&] {
            of_request = niceness();
            served.count_down();
        },
        WorkKind::kWaits);
    done.wait();
    EXPECT_EQ(of_scan, std::min(niceness() + kNiceIncrement, 19));
    EXPECT_EQ(of_request, niceness());
}

}  // namespace
}  // namespace hamster::runtime::real
