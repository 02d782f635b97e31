#include "runtime/real/drives/threads.h"

#include <gtest/gtest.h>

#include <latch>

namespace hamster::runtime::real::threads_test {
namespace {

class FewSpareThreads : public ::testing::Test {
  public:
    ~FewSpareThreads() override { ElasticThreadPool::set_spare_threads(UINT64_MAX); }
};

TEST_F(FewSpareThreads, WorkWaitsForTheFirstThread) {
    ElasticThreadPool::set_spare_threads(0);
    ElasticThreadPool pool("test", 8);
    std::latch posted(1);
    int done = 0;  // only one thread uses it
    pool.post([&] {
        posted.wait();
        EXPECT_EQ(done, 0);
    });
    for (int i = 0; i < 100; ++i) pool.post([&done, i] { EXPECT_EQ(done++, i); });
    posted.count_down();
    pool.wait_idle();
    EXPECT_EQ(done, 100);
}

TEST_F(FewSpareThreads, APoolThatHangsLeavesSomeToTheOthers) {
    ElasticThreadPool::set_spare_threads(64);
    std::latch recovered(1);
    ElasticThreadPool hung("test", 200);
    for (int i = 0; i < 200; ++i) hung.post([&] { recovered.wait(); });
    std::latch all_at_once(4);
    ElasticThreadPool other("test", 4);
    for (int i = 0; i < 4; ++i) other.post([&] { all_at_once.arrive_and_wait(); });
    other.wait_idle();
    recovered.count_down();
    hung.wait_idle();
}

}  // namespace
}  // namespace hamster::runtime::real::threads_test
