// Sets up webhooks and rules as an operator and a user would, and then changes a bucket in every
// way that leaves a record, as that user and as root. Many of its requests must be refused.
//
// I18: an acknowledged change has one record, which names its request and its user. A refused one
// has none.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "events/calls.h"
#include "events/feed_watch.h"
#include "events/receiver.h"

namespace hamster::simulation {

class EventsClient {
  public:
    EventsClient(ClientStage* stage, const std::deque<Receiver>* receivers);

    // Sets up what is missing, if it can, and then makes so many requests.
    Task<void> run(int operations);
    [[nodiscard]] bool is_set_up() const { return steps_done_ == kSteps; }
    // The cluster is settled.
    void check(const FeedWatch& watch) const;

  private:
    static constexpr std::size_t kSteps = 6;
    using Kind = proto::FeedRecord::Kind;
    // What a request was told.
    struct Told {
        bool is_refused = false;
        bool may_change_nothing = false;
        Kind kind = proto::FeedRecord::CLUSTER;
        std::string bucket;
        std::string key;
        std::string version;  // as S3 writes it; empty: it was not told
        std::string access_key;
    };

    // Of setting up. Each can be repeated.
    Task<bool> next_step();
    Task<bool> make_user();
    Task<bool> add_webhook(const Receiver* receiver);
    Task<bool> set_rules(std::string bucket, bool are_any);
    Task<void> one_operation();
    Task<void> put(std::string key);
    Task<void> change_version();
    Task<void> change_bucket();
    // As the user or as root. `kind`: of its record, if it is not refused.
    Task<S3Reply> change(S3Request request, Kind kind, bool may_change_nothing = false);
    [[nodiscard]] std::string flaw_of(const Told& told, const proto::FeedRecord& record) const;

    ClientStage* stage_;
    Calls calls_;
    const std::deque<Receiver>* receivers_;  // two
    const bool has_lock_;
    std::size_t steps_done_ = 0;
    s3::SigningIdentity user_;
    bool has_rules_ = true;  // the user's bucket, as far as the client knows
    std::vector<std::pair<std::string, std::string>> versions_;  // key and id
    std::map<std::string, Told> told_;                           // by request id
};

}  // namespace hamster::simulation
