// Alarms about the master key of a node, in its health, its metrics and its log. There are three:
// the members have different keys, this node cannot open a key, or it stores clear text although it
// was given a key. Encryption begins only once all members have the same key. Control loop.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "cluster/host.h"
#include "keys/key_ring.h"
#include "meta/replica/replica.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::admin {

class KeyAlarms {
  public:
    // All outlive it.
    KeyAlarms(runtime::World* control, meta::Replica* replica, keys::KeyRing* ring,
              base::Metrics* metrics);

    // cluster::Host::compare_keys and on_key_difference.
    std::string compare(std::vector<cluster::NodeKeys> nodes);
    void hear(std::string difference);
    // What has to wait for a key service: tries the samples of the members, and makes the cluster's
    // own key when it is time. Called several times a second, one call at a time.
    runtime::Task<void> follow_up();

    // After a view of the metadata was confirmed. Why this node cannot encrypt new objects; empty:
    // it can, or need not.
    std::string look();
    void fill_in(proto::Health* health) const;

  private:
    struct Alarm {
        base::Gauge* gauge;
        std::string_view ended;  // for the log
        std::string text{};
        runtime::Time logged_at{};
    };
    struct Trial {
        bool is_foreign = false;
        runtime::Time again_at;
    };

    void judge();
    void update_alarms();
    void set(Alarm* alarm, std::string text);
    [[nodiscard]] std::string clear_text(const meta::View& view) const;
    [[nodiscard]] bool is_switched_off(const meta::View& view) const;
    [[nodiscard]] bool is_to_be_tried(const cluster::NodeKeys& node) const;
    runtime::Task<Trial> try_sample(std::string sample);
    runtime::Task<void> make_own_key();

    runtime::World* control_;
    meta::Replica* replica_;
    keys::KeyRing* ring_;
    std::vector<cluster::NodeKeys> nodes_;  // empty while another node leads
    std::map<std::string, Trial> trials_;   // by sample
    std::string difference_;
    int rounds_led_ = 0;  // up to kRoundsToHearAll
    bool do_all_have_wrapper_ = false;
    bool has_caught_up_ = false;  // before that, its rows do not tell whether it encrypts
    bool is_off_logged_ = false;
    runtime::Time make_key_at_;
    Alarm differ_;
    Alarm locked_;
    Alarm clear_;
};

}  // namespace hamster::admin
