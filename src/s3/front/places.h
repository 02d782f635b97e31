// The places for connections of a node, which all its I/O loops share. Nobody can take them all:
//
// - When none is free, a newcomer gets the place of a spare connection of whoever has most: of a
//   user, or of an address until a request is signed. A connection is spare unless it serves a
//   request whose signature was checked. So work is never cut.
// - When only the reserve is free, who has more than a fair share loses keep-alive.
// - When all places but the reserve work, who has more than a fair share begins no more work. The
//   last ones are for nobody's work, so that a health check still gets in.
//
// Until the reserve is reached, a request takes no lock, except the first one of a connection.
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "base/ids.h"
#include "base/metrics.h"
#include "runtime/world.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

class Place;

inline constexpr std::int64_t kMostConnections = 10'000;

// Any loop.
class Places : public std::enable_shared_from_this<Places> {
  public:
    Places(std::int64_t count, base::Metrics* metrics, bool is_of_console = false);

    // For a new connection of the loop of `world`. The stream must live until the place is left.
    // Null: every connection works.
    std::shared_ptr<Place> enter(runtime::World* world, runtime::Stream* stream);
    // Other loops have yet to close so many connections that their descriptors would run out:
    // accepting must wait.
    [[nodiscard]] bool is_clearing() const { return closing_.load() > reserve_ / 4; }

  private:
    friend class Place;
    using Who = std::variant<std::string, base::UserId>;  // an address, or a user
    using Queue = std::list<std::shared_ptr<Place>>;
    struct Holder {
        std::uint64_t arrival = 0;
        Queue places;
    };
    using Holders = std::map<Who, Holder>;
    // Who has most comes first; then who came first.
    using Rank = std::pair<std::int64_t, std::uint64_t>;
    static Rank rank_of(const Holder& holder);

    [[nodiscard]] bool is_crowded() const { return taken_.load() > count_ - reserve_; }
    // These under the mutex.
    void add(std::shared_ptr<Place> place, Who who);
    void remove(Place* place);
    std::shared_ptr<Place> evict();
    static std::shared_ptr<Place> evict_from(Queue* queue);

    const std::int64_t count_;
    const std::int64_t reserve_;
    base::Counter& evicted_;
    base::Counter& not_kept_alive_;
    base::Counter& refused_requests_;
    base::Counter& refused_connections_;
    std::atomic<std::int64_t> taken_{0};  // written under the mutex
    std::atomic<std::int64_t> working_{0};
    std::atomic<std::int64_t> closing_{0};
    std::mutex mutex_;
    Holders holders_;
    std::map<Rank, Holder*> ranking_;
    std::uint64_t arrivals_ = 0;
};

// Of one connection. The loop of that connection.
class Place {
  public:
    Place(Places* places, runtime::World* world, runtime::Stream* stream);

    // The client has sent a request: other spare connections go before this one.
    void note_request(runtime::Time now);
    // It is known who has sent the request. SlowDown.
    S3Result<> begin_work(const Identity& who);
    // The reply is sent, whether work was begun or not.
    void end_work(runtime::Time now);
    // Once for each reply after which the connection could stay. True: it is to end.
    [[nodiscard]] bool loses_keep_alive();
    // Once, when the connection is over.
    void leave();

  private:
    friend class Places;
    static constexpr std::int64_t kWorks = INT64_MAX;
    static constexpr std::int64_t kEvicted = INT64_MAX - 1;
    [[nodiscard]] bool is_over_share() const;
    void belong_to(const base::UserId& user);

    Places* const places_;
    const runtime::Executor executor_;
    runtime::Stream* stream_;  // null when it is left
    // Since when it is spare, in microseconds, or one of the two above. Other loops change it only
    // from spare to kEvicted, which is final.
    std::atomic<std::int64_t> spare_since_;
    std::optional<base::UserId> user_;
    // Under the mutex; nullopt when it is evicted or left.
    std::optional<Places::Holders::iterator> holder_;
    Places::Queue::iterator position_;
};

}  // namespace hamster::s3
