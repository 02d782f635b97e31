// Decides how many stripes repair fetches at once: so many that they begin to wait for each other,
// and no more. Where they wait, at a disk, a link or a loop of any node, requests of clients wait
// as well. So a fetch may take half as long again as one that runs alone. The window grows with
// each faster fetch and shrinks with each slower one, but one fetch always runs. Control loop.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::reconcile {

class FetchWindow {
  public:
    // A fetch counts for the bytes of the slice that it makes, which is what it asks of one node.
    // But for so many at least: small ones cost nearly as much.
    static constexpr std::size_t kLeastBytes = 16UL << 10;
    // Half of what ShardClient asks of one node at once: the rest is left to clients.
    static constexpr std::size_t kMostBytes = 4UL << 20;
    // A fetch may take so much longer besides.
    static constexpr runtime::Micros kHarmless{500};

    // No fetch of the second rank begins while one of the first waits. One of the first rank may
    // always run, so a slow fetch of the second rank does not stop it.
    enum class Rank : std::uint8_t { kFirst, kSecond };

    struct Fetch {
        std::size_t bytes = 0;
        Rank rank = Rank::kFirst;
        runtime::Time begun = {};
        std::optional<std::uint64_t> alone_as = {};  // its number, if no other was under way
    };

    explicit FetchWindow(runtime::Clock* clock) : clock_(clock) {}

    // Waits for room; within a rank first come, first served. leave() must follow.
    runtime::Task<Fetch> enter(std::size_t slice_bytes, Rank rank);
    // The time of a fetch that has failed says nothing.
    void leave(const Fetch& fetch, bool has_succeeded);

  private:
    struct Line {
        runtime::Semaphore head{1};
        std::size_t waiting = 0;
        std::size_t bytes = 0;  // under way
    };

    [[nodiscard]] bool has_room(std::size_t bytes, Rank rank) const;
    [[nodiscard]] std::size_t bytes_under_way() const { return first_.bytes + second_.bytes; }
    Line& line_of(Rank rank) { return rank == Rank::kFirst ? first_ : second_; }
    std::optional<runtime::Micros>& time_alone(std::size_t bytes);

    runtime::Clock* clock_;
    Line first_;
    Line second_;
    runtime::Signal changed_;
    std::size_t limit_ = 0;  // bytes
    std::uint64_t entered_ = 0;
    // The mean time of fetches that ran alone; one for each power of two of their bytes.
    std::array<std::optional<runtime::Micros>, 5> alone_;
    runtime::Time measure_at_{INT64_MIN / 2};  // from then on fetches run alone, until one succeeds
};

}  // namespace hamster::reconcile
