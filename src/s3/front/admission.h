// How a request gets past the limits of its node (docs/adr/0032): it waits for its user's rate,
// then for a place, or is refused with SlowDown. This comes after the signature, because the queue
// is fair between users, and before the body. Once let in, it may only have to wait.
#pragma once

#include <cstdint>
#include <optional>

#include "limit/rates.h"
#include "runtime/stop.h"
#include "runtime/sync.h"
#include "s3/front/context.h"
#include "s3/front/node_limits.h"
#include "s3/front/request.h"
#include "s3/wire/pace.h"

namespace hamster::s3 {

// A read or write of more is large. Bytes.
inline constexpr std::uint64_t kSmallRequestBytes = 128 * 1024;
// What a large request moves in one turn. Bytes.
inline constexpr std::uint64_t kTurnBytes = 1024 * 1024;

// A read counts as small until it has found its object.
limit::Class class_of(const Operation& operation, const RequestHead& head);

// Where the requests of one I/O loop wait. While any does, it gives the limiter its ticks.
class WaitingRoom {
  public:
    WaitingRoom(const Context* context, NodeLimits* limits) : context_(context), limits_(limits) {}

    [[nodiscard]] NodeLimits& limits() const { return *limits_; }
    [[nodiscard]] runtime::World& world() const { return *context_->world; }
    [[nodiscard]] limit::Moment moment() const;

    // Until the queued ticket is working or refused.
    runtime::Task<void> wait_for_place(NodeLimits::Ticket* ticket);
    // As this node has applied it; nullopt: not known.
    [[nodiscard]] std::optional<limit::Rate> rate_of(const base::UserId& user) const;
    // The connections are being cut: nobody waits for a rate any more.
    void end_sleeps() { cut_.request(); }
    [[nodiscard]] const runtime::Stop& cut() const { return cut_; }
    // After the last request.
    runtime::Task<void> stop() { return gate_.close(); }

  private:
    static runtime::Task<void> tick(WaitingRoom* room);

    const Context* context_;
    NodeLimits* limits_;
    std::size_t waiting_ = 0;
    runtime::Stop cut_;
    runtime::Gate gate_;
};

// Of one request. Until it has been let in, its Pace does nothing.
class Admission final : public Pace {
  public:
    Admission(WaitingRoom* room, const runtime::Stream* client) : room_(room), client_(client) {}

    // False: call wait() next. Most requests need not wait, and so need no coroutine.
    [[nodiscard]] bool try_enter(const Identity& who, const RequestHead& head, limit::Class work);
    // SlowDown; also if the client has given up meanwhile.
    runtime::Task<S3Result<>> wait();
    // Must be called when the reply has been sent, whatever became of the request.
    void leave();

    void begin_client_wait() override;
    void end_client_wait() override;
    [[nodiscard]] std::size_t at_once(std::size_t bytes) const override;
    void count(std::uint64_t bytes) override;
    [[nodiscard]] bool must_pause(std::uint64_t left) const override;
    runtime::Task<void> pause() override;
    [[nodiscard]] bool may_read(std::uint64_t bytes) override;
    runtime::Task<S3Result<>> wait_as_large_read() override;

  private:
    // Reads the user's rate anew, once a second at most. True: it has changed.
    bool follow_rate(limit::Us now);
    // False: the rate has changed before that time.
    runtime::Task<bool> sleep_for_rate(limit::Us until);
    [[nodiscard]] bool try_place();
    // False: refused.
    runtime::Task<bool> wait_for_place();
    runtime::Task<S3Result<>> wait_to_be_let_in();
    [[nodiscard]] const NodeLimits::Meters& meters() const {
        return room_->limits().meters(ticket_.work);
    }

    WaitingRoom* room_;
    const runtime::Stream* client_;
    NodeLimits::Ticket ticket_;
    base::UserId person_;  // whose rate counts; zero: nobody's
    limit::Rate rate_;
    limit::Us rate_read_at_ = 0;  // 0: with the request, and no time has been noted since
    bool is_in_ = false;
    std::uint64_t turn_bytes_ = 0;
    limit::Us client_wait_since_ = 0;
    std::optional<limit::Us> rate_allows_at_;  // nullopt: it need not wait for its rate
};

// What tells a client when to try again. `status`: 503 or 429.
void describe_slow_down(Reply& reply, int status, runtime::Random& random);

}  // namespace hamster::s3
