#include "objects/read_ahead.h"

#include <gtest/gtest.h>

#include "objects/testing/sim_node.h"

namespace hamster::objects {
namespace {

using runtime::Task;

// Gives "0", "1", ... each after a millisecond, and then the end or an error.
class Counting final : public BodyReader {
  public:
    struct Plan {
        runtime::Clock* clock;
        std::size_t buffers;
        bool fails = false;
        std::size_t asked = 0;
    };
    explicit Counting(Plan* plan) : plan_(plan) {}
    Task<Result<base::Buffer>> next() override {
        const std::size_t number = plan_->asked++;
        co_await plan_->clock->sleep(std::chrono::milliseconds(1));
        if (number < plan_->buffers) {
            co_return base::Buffer::copy_of(base::as_bytes(std::to_string(number)));
        }
        if (plan_->fails) co_return fail(Code::kCorrupt, "as planned");
        co_return base::Buffer();
    }

  private:
    Plan* plan_;
};

struct AheadScene {
    AheadScene(runtime::Clock* clock, std::size_t buffers) : plan{clock, buffers} {
        Lease lease(budget);
        EXPECT_TRUE(lease.grow_to(budget->limit()));
        reader = with_read_ahead(std::make_unique<Counting>(&plan), &gate, std::move(lease));
    }
    Task<std::string> next() {
        const auto read = co_await reader->next();
        co_return read ? std::string(base::as_text(read->bytes())) : read.error().context;
    }
    [[nodiscard]] bool is_memory_free() const { return Lease(budget).grow_to(1); }

    Counting::Plan plan;
    std::shared_ptr<MemoryBudget> budget = std::make_shared<MemoryBudget>(100);
    runtime::Gate gate;
    std::unique_ptr<BodyReader> reader;
};

void with_clock(Task<void> (*episode)(runtime::Clock* clock)) {
    runtime::sim::Simulator sim(1);
    auto& machine = sim.machine("a");
    EXPECT_TRUE(sim.run_on(machine, episode(&machine.boot().clock)));
}

Task<void> read_slowly(runtime::Clock* clock) {
    AheadScene scene(clock, 10);
    for (std::size_t i = 0; i < 5; ++i) {
        const std::string text = co_await scene.next();
        EXPECT_EQ(text, std::to_string(i));
        co_await clock->sleep(std::chrono::seconds(1));
        EXPECT_EQ(scene.plan.asked, i + 1 + kBuffersAhead);
    }
    co_await scene.gate.close();
    for (const char* wanted : {"5", "6", "7", "8", "9", ""}) {
        const std::string text = co_await scene.next();
        EXPECT_EQ(text, wanted);
    }
}
TEST(ReadAheadReader, StaysAheadAndGoesOnBehindAClosedGate) { with_clock(read_slowly); }

Task<void> read_past_the_end(runtime::Clock* clock) {
    for (const bool fails : {false, true}) {
        AheadScene scene(clock, 2);
        scene.plan.fails = fails;
        const char* const last = fails ? "as planned" : "";
        for (const char* wanted : {"0", "1", last, last}) {
            const std::string text = co_await scene.next();
            EXPECT_EQ(text, wanted);
        }
        EXPECT_EQ(scene.plan.asked, 3);
        co_await scene.gate.close();
    }
}
TEST(ReadAheadReader, KeepsItsEndOrError) { with_clock(read_past_the_end); }

Task<void> leave_early(runtime::Clock* clock) {
    AheadScene scene(clock, 10);
    co_await scene.next();
    scene.reader.reset();
    EXPECT_FALSE(scene.is_memory_free());
    co_await scene.gate.close();
    EXPECT_TRUE(scene.is_memory_free());
    EXPECT_EQ(scene.plan.asked, 2);
}
TEST(ReadAheadReader, CanBeLeftWhileItReads) { with_clock(leave_early); }

}  // namespace
}  // namespace hamster::objects
