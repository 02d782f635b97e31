#include "meta/replica/replica.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "base/planted.h"
#include "meta/apply/apply.h"
#include "meta/replica/replica_impl.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/limits.h"

namespace hamster::meta {

using proto::Answer;
using proto::Command;
using runtime::Micros;
using runtime::Task;

namespace {

// A change of leaders takes a second or two: so long a proposal or a read is tried again before
// the caller hears of it.
constexpr Micros kProposeFor = std::chrono::seconds(10);
constexpr Micros kAskWithin = std::chrono::seconds(4);  // one attempt at another node
constexpr Micros kReadFor = std::chrono::seconds(5);
constexpr Micros kRetryAfter = std::chrono::milliseconds(20);
constexpr Micros kRetryAtLeastEvery = std::chrono::milliseconds(500);

const Error kStopping{Code::kUnavailable, "the metadata is stopping"};
const Error kInDoubt{Code::kUnavailable, "this node gets its metadata anew from the others"};

// It changed nothing, and will be the same next time.
bool is_final(Code code) {
    return code == Code::kNoSpace || code == Code::kTooLarge || code == Code::kIo ||
           code == Code::kInvalid || code == Code::kDenied || code == Code::kUnsupported;
}

}  // namespace

ReplicaImpl::ReplicaImpl(runtime::World* control, std::string dir, GroupOptions options,
                         base::Metrics* metrics, StoreDir place, std::unique_ptr<kv::Store> store)
    : control_(control),
      dir_(std::move(dir)),
      options_(options),
      place_(std::move(place)),
      store_(std::move(store)),
      commits_(metrics->counter("hamster_meta_commits_total", "Commands committed.")),
      commit_seconds_(metrics->histogram("hamster_meta_commit_seconds",
                                         "From proposal to answer, by command.")),
      queue_(metrics->gauge("hamster_meta_apply_queue", "Proposals not answered yet.")),
      log_bytes_(metrics->gauge("hamster_meta_log_unflushed_bytes",
                                "Log bytes the store has not flushed.")),
      slots_(kMaxProposalsInFlight) {
    if (!options_.checkpoints.dir.empty()) checkpoints_.emplace(control_, options_.checkpoints);
}

// ---- proposing ------------------------------------------------------------------------------

Task<Result<Answer>> ReplicaImpl::propose(Command command) {
    co_return co_await runtime::run_on(control_->executor, propose_counted(std::move(command)));
}

Task<Result<Answer>> ReplicaImpl::propose_counted(Command command) {
    if (!gate_.is_open()) co_return std::unexpected(kStopping);
    gate_.enter();
    queue_.add(1);
    const runtime::Time start = control_->clock.now();
    co_await slots_.acquire(1);
    auto answer = co_await propose_until_known(std::move(command));
    const bool is_full = !answer && answer.error().code == Code::kNoSpace;
    if (is_full && checkpoints_) co_await checkpoints_->make_room();
    slots_.release(1);
    const auto elapsed = control_->clock.now() - start;
    commit_seconds_.observe_us(static_cast<std::uint64_t>(elapsed.count()));
    queue_.add(-1);
    gate_.leave();
    co_return answer;
}

std::optional<Error> ReplicaImpl::obstacle() const {
    const auto& failure = driver_->failure();
    if (!failure) return std::nullopt;
    return Error{Code::kIo, "the metadata takes no writes: " + failure->context};
}

std::optional<Error> ReplicaImpl::obstacle_in(const Command& command) const {
    const std::uint32_t needed = level_needed_by(command);
    if (needed <= level_ || base::planted(base::Bug::kLevelTooEarly)) return std::nullopt;
    if (lacks_rows_) return kInDoubt;  // nor does it know the level
    return Error{Code::kUnsupported,
                 fmt::format("this needs release {} on all nodes: `hamster status` says what the "
                             "cluster waits for",
                             release_of(needed))};
}

// Retried under one request id, so that it happens once however often it is asked for.
Task<Result<Answer>> ReplicaImpl::propose_until_known(Command command) {
    if (command.request_id().empty()) {
        const auto id = mint_request_id(stamp_now(), control_->random.id<base::RequestId>());
        command.set_request_id(std::string(id.view()));
    }
    const runtime::Time deadline = control_->clock.now() + kProposeFor;
    bool may_have_happened = false;
    bool may_make_room = options_.make_room != nullptr;
    Micros pause{0};
    for (;;) {
        auto answer = co_await attempt(&command);
        if (answer) co_return answer;
        const Error error = answer.error();
        if (error.code == Code::kNoSpace && std::exchange(may_make_room, false)) {
            const bool has_room = co_await options_.make_room();
            if (has_room) continue;
        }
        may_have_happened |= error.code != Code::kUnavailable && !is_final(error.code);
        const bool is_over = is_final(error.code) || driver_->failure() || is_ending_ ||
                             control_->clock.now() >= deadline;
        if (is_over && may_have_happened) co_return fail(Code::kUnknownOutcome, error.context);
        if (is_over) co_return answer;
        // A leader who has writers wait has enough of them: he is asked less and less often.
        const bool has_to_wait = error.context.contains(raft::kWritersWait);
        pause = has_to_wait ? std::clamp(2 * pause, kRetryAfter, kRetryAtLeastEvery) : kRetryAfter;
        co_await control_->clock.sleep(pause);
    }
}

// `command` lives in the frame that awaits this.
Task<Result<Answer>> ReplicaImpl::attempt(Command* command) {
    if (auto error = obstacle()) co_return std::unexpected(*error);
    if (auto error = obstacle_in(*command)) co_return std::unexpected(*error);
    const raft::Core& core = driver_->core();
    if (core.role() == raft::Role::kLeader) {
        auto answer = co_await propose_as_leader(command);
        co_return answer;
    }
    const base::NodeId leader = core.leader();
    if (leader.is_zero()) co_return fail(Code::kUnavailable, driver_->why_no_leader());
    auto answer = co_await propose_elsewhere(leader, command->SerializeAsString());
    co_return answer;
}

Task<Result<Answer>> ReplicaImpl::propose_as_leader(Command* command) {
    // Before it is stamped: stamps are in the order of the log.
    auto admitted = co_await driver_->wait_for_followers(command->ByteSizeLong());
    CO_TRY(admitted);
    // A new leader has only its own clock until it has heard a majority.
    if (!driver_->knows_cluster_time()) {
        co_return fail(Code::kUnavailable, "the leader does not know the time yet");
    }
    command->set_stamp_ms(next_stamp());
    if (level_ >= kCountsLockTimeFrom) command->set_steady_ms(steady_now());
    const std::uint32_t needed = level_needed_by(*command);
    command->set_level(needed == kFirstLevel ? 0 : needed);
    std::string payload = command->SerializeAsString();
    // The next attempt may go to another leader, who sets these.
    command->clear_stamp_ms();
    command->clear_steady_ms();
    command->clear_level();
    if (payload.size() > kMaxCommandBytes) {
        co_return fail(Code::kTooLarge,
                       "a change of the metadata of " + std::to_string(payload.size()) + " bytes");
    }
    // What is committed must be applied by everybody: nothing enters the log that cannot be read.
    const bool is_checked = !base::planted(base::Bug::kUnreadString);
    if (is_checked && !decode_command(base::as_bytes(payload))) {
        co_return fail(Code::kInvalid, "the command cannot be read back");
    }
    auto placed = co_await driver_->propose(std::move(payload));
    CO_TRY_ASSIGN(const raft::Tail at, placed);
    auto answer = answers_.extract(at.index.value);
    HAMSTER_ASSERT(!answer.empty(), at.index.value);
    co_return std::move(answer.mapped());
}

Task<Result<Answer>> ReplicaImpl::propose_elsewhere(base::NodeId leader, std::string bytes) {
    HAMSTER_ASSERT(options_.wire != nullptr);
    if (!gate_.is_open()) co_return std::unexpected(kStopping);
    auto forwarded = std::make_shared<Forwarded>();
    forwarded->leader = leader;
    const std::uint64_t serial = next_forwarded_++;
    forwarded_.emplace(serial, forwarded);
    runtime::spawn(control_->executor, gate_, "meta forward", forward(forwarded, std::move(bytes)));
    co_await forwarded->done.wait();
    forwarded_.erase(serial);
    if (!forwarded->reply) co_return fail(Code::kUnknownOutcome, "the leader changed");
    const Result<std::string>& reply = *forwarded->reply;
    if (!reply) {
        if (is_final(reply.error().code)) co_return std::unexpected(reply.error());
        // Even "unavailable" may come from a connection that ended after the request went out.
        co_return fail(Code::kUnknownOutcome, "the leader: " + reply.error().context);
    }
    Answer answer;
    if (!answer.ParseFromString(*reply)) {
        co_return fail(Code::kUnknownOutcome, "the leader's answer cannot be read");
    }
    co_return answer;
}

Task<void> ReplicaImpl::forward(std::shared_ptr<Forwarded> forwarded, std::string bytes) {
    const runtime::Time deadline = control_->clock.now() + kAskWithin;
    auto reply =
        co_await options_.wire->ask(forwarded->leader, Ask::kPropose, std::move(bytes), deadline);
    forwarded->reply = std::move(reply);
    forwarded->done.set();
}

// A leader that hangs keeps its connections open: whoever waits for it goes on with the next one.
void ReplicaImpl::on_standing() {
    const base::NodeId leader = driver_->core().leader();
    if (leader == led_by_) return;
    led_by_ = leader;
    if (leader.is_zero()) return;
    LOG_INFO("meta", "{} leads in term {}",
             leader == options_.self ? "this node" : "node " + leader.hex(),
             driver_->core().term().value);
    for (const auto& [serial, forwarded] : forwarded_) {
        if (forwarded->leader != leader) forwarded->done.set();
    }
}

Task<Result<std::string>> ReplicaImpl::serve(base::NodeId from, Ask what, std::string payload) {
    (void)from;
    if (!gate_.is_open()) co_return std::unexpected(kStopping);
    gate_.enter();
    Result<std::string> reply = fail(Code::kUnsupported, "this version does not know the request");
    if (what == Ask::kPropose) {
        auto command = decode_command(base::as_bytes(payload));
        if (command && !is_known(*command)) {
            command = fail(Code::kInvalid, "a command of a later release");
        }
        Result<Answer> answer = fail(Code::kInvalid, "a command that cannot be read");
        if (auto error = obstacle()) {
            answer = fail(Code::kUnavailable, error->context);  // another node may lead soon
        } else if (auto odd = command ? obstacle_in(*command) : std::nullopt) {
            answer = std::unexpected(*odd);
        } else if (command) {
            answer = co_await propose_as_leader(&*command);
        }
        if (answer) reply = answer->SerializeAsString();
        if (!answer) reply = std::unexpected(std::move(answer).error());
    } else if (what == Ask::kSnapshot) {
        proto::SnapshotPart part;
        if (part.ParseFromString(payload)) {
            reply = co_await receive_part(std::move(part));
        } else {
            reply = fail(Code::kInvalid, "a part of a snapshot that cannot be read");
        }
    }
    gate_.leave();
    co_return reply;
}

Task<Result<void>> ReplicaImpl::change_members(raft::Members next) {
    is_alone_ = false;  // the new member may take part before this is answered
    auto changed = co_await driver_->change_members(std::move(next));
    co_return changed;
}

// ---- reading --------------------------------------------------------------------------------

std::shared_ptr<kv::Store> ReplicaImpl::store() const {
    const std::lock_guard lock(store_mutex_);
    return store_;
}

// Keeps its store: a snapshot from another node may take that one's place meanwhile.
std::shared_ptr<const kv::Snapshot> ReplicaImpl::snapshot() const {
    struct Held {
        std::shared_ptr<kv::Store> store;
        std::shared_ptr<const kv::Snapshot> rows;
    };
    auto held = std::make_shared<Held>();
    held->store = store();
    held->rows = held->store->snapshot();
    const kv::Snapshot* rows = held->rows.get();
    return {std::move(held), rows};
}

// A lone voter applies what it acknowledges before it does: its store has it all.
Task<Result<View>> ReplicaImpl::view() {
    if (is_alone_.load()) co_return View(snapshot());
    auto rows = co_await runtime::run_on(control_->executor, confirmed_rows());
    CO_TRY(rows);
    co_return View(std::move(*rows));
}

Task<Result<ReplicaImpl::Rows>> ReplicaImpl::confirmed_rows() {
    const runtime::Time deadline = control_->clock.now() + kReadFor;
    for (;;) {
        if (!gate_.is_open()) co_return std::unexpected(kStopping);
        review_store();
        if (is_in_doubt_) co_return std::unexpected(kInDoubt);
        auto confirmed = co_await driver_->read_barrier();
        if (confirmed) break;
        const bool is_over = driver_->failure() || is_ending_ || control_->clock.now() >= deadline;
        if (is_over) co_return std::unexpected(std::move(confirmed).error());
        co_await control_->clock.sleep(kRetryAfter);
    }
    if (is_in_doubt_) co_return std::unexpected(kInDoubt);
    is_alone_ = driver_->is_alone();
    co_return snapshot();
}

// ---- time -----------------------------------------------------------------------------------

// Against the time since the start, not this machine's idea of the date: that one may be set right,
// or wrong, between two messages of the leader.
void ReplicaImpl::note_clock() {
    const std::int64_t mine = control_->clock.now().us / 1000;
    const std::uint64_t cluster = std::min(driver_->cluster_time_ms(), StampClock::kMaxMs);
    clock_ahead_ms_ = static_cast<std::int64_t>(cluster) - mine;
}

std::uint64_t ReplicaImpl::next_stamp() {
    note_clock();
    const std::uint64_t now = std::min(driver_->cluster_time_ms(), StampClock::kMaxMs);
    const std::uint64_t stamp = std::max(stamps_.at(control_->clock.now()), now);
    stamps_.note(stamp, control_->clock.now());
    return stamp;
}

std::uint64_t ReplicaImpl::clocks_now() {
    std::uint64_t now = control_->clock.unix_ms();
    if (!is_alone_) {
        const std::int64_t mine = control_->clock.now().us / 1000;
        now = static_cast<std::uint64_t>(std::max<std::int64_t>(0, mine + clock_ahead_ms_));
    }
    return std::min(now, StampClock::kMaxMs);
}

std::uint64_t ReplicaImpl::stamp_now() { return std::max(stamps_.last(), clocks_now()); }

// ---- to and from others ---------------------------------------------------------------------

void ReplicaImpl::receive(const proto::RaftMessage& message) {
    if (!gate_.is_open()) return;
    driver_->receive(message);
    note_clock();
    hear_time(message);
}

void ReplicaImpl::send(proto::RaftMessage message) {
    if (message.has_append()) message.set_steady_ms(steady_now());
    if (options_.wire != nullptr) options_.wire->send(std::move(message));
}

Task<void> ReplicaImpl::give_up() {
    is_closing_ = true;
    co_await gate_.close();
    if (driver_) co_await driver_->stop();
}

void ReplicaImpl::end_waiting() {
    is_ending_ = true;
    if (driver_) driver_->end_waiting();
}

Task<void> ReplicaImpl::stop() {
    end_waiting();
    is_closing_ = true;
    co_await gate_.close();
    if (driver_) co_await driver_->stop();
    // What a reader has met: the next start is to find all of it.
    const bool is_alone = driver_ && !others_vote();
    if (checkpoints_ && is_alone && store()->is_damaged()) co_await note_suspicion();
    if (!earlier_time_ && steady_now() != 0) co_await keep_time();
    if (store_failed_ || lacks_rows_) co_return;
    auto flushed = co_await store()->flush();
    if (!flushed) LOG_WARN("meta", "the store was not flushed: {}", flushed.error().context);
}

}  // namespace hamster::meta
