// The other end of a webhook: an HTTP server on the simulated network, which misbehaves in a new
// way every few seconds until it is healed. An event has arrived when the receiver has kept it, and
// it never answers 200 before that.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "clusters/clients.h"
#include "runtime/prng.h"
#include "runtime/sync.h"

namespace hamster::simulation {

inline constexpr std::string_view kReceiverToken = "token-of-the-receivers";

// What an event says.
struct Notice {
    std::string name;  // without "s3:"
    std::string bucket;
    std::string key;
    std::string user;
    std::string request_id;
    bool operator==(const Notice&) const = default;
};

class Receiver {
  public:
    struct Arrival {
        Notice notice;
        std::size_t number = 0;  // among the first arrivals, from 1
    };

    // `gate` holds its tasks; they end after close().
    Receiver(ClientStage* stage, runtime::Gate* gate, std::string name, std::string address);

    // From now on it changes its ways; a dead one keeps nothing, whatever it does.
    void misbehave(bool is_dead);
    void heal();
    void tick();
    void close();

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] std::string url() const { return "http://" + address_ + "/events"; }
    // The first arrival of each event, by the sequence of its record.
    [[nodiscard]] const std::map<std::uint64_t, Arrival>& arrivals() const { return arrivals_; }
    // Whether s3:TestEvent has arrived for the rules that this request has set.
    [[nodiscard]] bool was_tested(const std::string& request_id) const {
        return tests_.contains(request_id);
    }

  private:
    // Those before kGood keep nothing.
    enum class Mood : std::uint8_t {
        kDown,       // nobody listens
        kFailing,    // it answers an error
        kSilent,     // it never answers
        kDiesFirst,  // it reads, and closes the connection
        kGood,
        kSlow,            // sometimes slower than the sender's patience
        kDiesUnanswered,  // it keeps the event, and closes the connection
        kAnswersAndDies,  // 200, and it is down
        kCount,
    };

    void become(Mood mood);
    Task<void> accept(std::shared_ptr<runtime::Listener> listener);
    Task<void> serve(std::shared_ptr<runtime::Stream> stream, std::uint64_t number);
    // The body of the next request; nullopt: the connection has ended.
    Task<std::optional<std::string>> receive(runtime::Stream* stream);
    // False: the connection ends.
    Task<bool> answer(runtime::Stream* stream, std::string body);
    void keep(const std::string& body);
    void violation(const std::string& account);

    ClientStage* stage_;
    runtime::Gate* gate_;
    const std::string name_;
    const std::string address_;
    runtime::Prng random_;
    Mood mood_ = Mood::kDown;
    bool is_dead_ = false;
    runtime::Time changes_at_ = runtime::Time::never();
    std::shared_ptr<runtime::Listener> listener_;
    std::map<std::uint64_t, std::shared_ptr<runtime::Stream>> streams_;
    std::uint64_t accepted_ = 0;
    std::map<std::uint64_t, Arrival> arrivals_;
    std::set<std::string> tests_;
};

}  // namespace hamster::simulation
