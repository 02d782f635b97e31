// The power goes at each I/O of a change, and then disks die: nothing acknowledged is lost, and
// what one start has seen, the next one sees too, also from other disks.
#include <bit>
#include <cstdlib>

#include "disks/testing/set_scene.h"

namespace hamster::disks::power_cut_test {
namespace {

using namespace testing;

struct Story {
    std::uint32_t disks = 0;
    int deaths = 0;  // each set of so many is tried
    std::function<void(SetScene&)> before = {};
    std::function<Task<Result<void>>(SetScene*)> change;
    bool may_refuse = false;  // fewer disks may be left than a start needs
};

// CRASH_STEP=1 tries every I/O.
std::uint64_t cut_step() {
    const char* text = std::getenv("CRASH_STEP");  // NOLINT(concurrency-mt-unsafe)
    return text == nullptr ? 13 : std::strtoull(text, nullptr, 10);
}

void set_dead(SetScene& scene, std::uint32_t disks, std::uint32_t dead) {
    scene.crash();
    for (std::uint32_t n = 1; n <= disks; ++n) {
        if (scene.volume(n).is_dead()) scene.volume(n).revive();
        if ((dead >> (n - 1) & 1U) != 0) scene.volume(n).die();
    }
}

void tell(const Story& story) {
    std::vector<std::uint32_t> sets;
    for (std::uint32_t dead = 0; dead < 1U << story.disks; ++dead) {
        if (std::popcount(dead) == story.deaths) sets.push_back(dead);
    }
    for (std::size_t i = 0; i < sets.size(); ++i) {
        std::string outcome = "crashed";
        for (std::uint64_t at = 1 + i % cut_step(); outcome == "crashed"; at += cut_step()) {
            SCOPED_TRACE(fmt::format("cut at {}, dead {:b}", at, sets[i]));
            UsedScene scene(at, story.disks);
            if (story.before) story.before(scene);
            scene.machine.crash_at_io(at, [&scene] { scene.crash(); });
            outcome = scene.run(story.change(&scene));
            for (const std::uint32_t dead : {sets[i], sets[(i + at) % sets.size()], 0U}) {
                set_dead(scene, story.disks, dead);
                const std::string error = scene.start();
                if (dead != 0 && story.may_refuse && error.contains("-lost-disks")) continue;
                ASSERT_EQ(error, "") << dead;
                ASSERT_EQ(scene.run(at % 2 == 0 ? scene.work() : scene.maintain()), "");
            }
        }
        ASSERT_EQ(outcome, "");
    }
}

Task<Result<void>> write(SetScene* scene) { return scene->work(); }

Task<Result<void>> add_a_mirror(SetScene* scene) {
    const auto number = static_cast<std::uint32_t>(scene->set->members().size() + 1);
    CO_TRY(co_await scene->add(number));
    scene->set->avoid({scene->member(1).id});
    co_return co_await scene->work();
}

TEST(PowerCut, WhileThreeDisksWrite) { tell({.disks = 3, .deaths = 1, .change = write}); }
TEST(PowerCut, WhileFiveDisksWrite) { tell({.disks = 5, .deaths = 2, .change = write}); }

TEST(PowerCut, WhileADeadMirrorIsReplaced) {
    const auto kill = [](SetScene& scene) { scene.volume(1).die(); };
    tell({.disks = 5, .deaths = 1, .before = kill, .change = write});
}

TEST(PowerCut, AStaleMirrorThatIsLeftAloneIsNotBelieved) {
    const auto kill = [](SetScene& scene) { scene.volume(1).die(); };
    tell({.disks = 2, .deaths = 1, .before = kill, .change = write, .may_refuse = true});
    tell({.disks = 3, .deaths = 1, .before = kill, .change = write, .may_refuse = true});
}

TEST(PowerCut, WhileALoneNodeGrows) { tell({.disks = 1, .change = add_a_mirror}); }
TEST(PowerCut, WhileAMirrorMovesToANewDisk) {
    tell({.disks = 3, .deaths = 1, .change = add_a_mirror});
}

TEST(PowerCut, WhileAMirrorIsRemoved) {
    tell({.disks = 4, .deaths = 1, .change = [](SetScene* scene) {
              return scene->set->remove(scene->member(2).id);
          }});
}

TEST(PowerCut, DuringTheStartAfterAnother) {
    const auto cut = [](SetScene& scene) {
        scene.machine.crash_at_io(1 + scene.sim.random().below(100), [&scene] { scene.crash(); });
        scene.run(scene.work());
        scene.crash();
        scene.machine.boot();
    };
    tell({.disks = 3, .deaths = 1, .before = cut, .change = [](SetScene* scene) {
              return scene->open();
          }});
}

TEST(PowerCut, WhileAStoreIsMade) {
    for (std::uint64_t at = 1;; at += (cut_step() + 3) / 4) {
        SetScene scene(at, 3);
        const std::string outcome = scene.start(at);
        ASSERT_EQ(scene.start(), "") << at;
        ASSERT_EQ(scene.run(scene.work()), "") << at;
        ASSERT_EQ(scene.set->health(true).starts_without(), 1U) << at;
        if (outcome != "crashed") break;
    }
}

// Half-written records pile up on disks that are absent at the next start.
TEST(PowerCut, AgainAndAgainWithOtherDisks) {
    for (std::uint64_t seed = 1; seed <= 300 / cut_step() + 1; ++seed) {
        UsedScene scene(seed, 5);
        runtime::Random& random = scene.sim.random();
        for (int round = 0; round < 20; ++round) {
            const std::uint64_t some = random.below(32);
            set_dead(scene, 5, static_cast<std::uint32_t>(some & random.below(31)));
            std::string error = scene.start(1 + random.below(round % 2 == 0 ? 80 : 800));
            if (error.empty()) error = scene.run(scene.work(3));
            ASSERT_TRUE(error.empty() || error == "crashed" || error.contains("-lost-disks"))
                << seed << error;
        }
        set_dead(scene, 5, 0);
        ASSERT_EQ(scene.start(), "") << seed;
    }
}

// After a failed sync, reads show what the next power cut takes away.
TEST(PowerCut, AfterAMirrorHasFailedNowAndThen) {
    for (std::uint64_t seed = 1; seed <= 400 / cut_step() + 1; ++seed) {
        SCOPED_TRACE(seed);
        UsedScene scene(seed, 3);
        const auto flaky = static_cast<std::uint32_t>(1 + seed % 2);
        scene.set->avoid({scene.member(3).id});
        for (int round = 0; round < 10; ++round) {
            const std::uint32_t ppm = round < 8 ? 15'000 : 0;
            scene.volume(flaky).set_faults(
                {.read_eio_ppm = ppm, .write_eio_ppm = ppm, .sync_eio_ppm = ppm});
            scene.sim.run_for(5min);
            scene.run(scene.set->retry(scene.member(flaky).id));
            ASSERT_EQ(scene.run(scene.work(2)), "");
        }
        ASSERT_EQ(scene.mirrors(), "12");
        set_dead(scene, 3, 3 - flaky);
        ASSERT_EQ(scene.start(), "");
    }
}

}  // namespace
}  // namespace hamster::disks::power_cut_test
