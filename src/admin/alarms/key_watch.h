// Opens the master keys that a file, a program or a key service protects, before a request needs
// them: at the start, when a key is added, and when a service answers again. It also renews the
// access to the service, and raises an alarm if the next start would not have it. Control loop.
#pragma once

#include <string>

#include "admin/alarms/key_alarms.h"
#include "base/metrics.h"
#include "jobs/runner.h"
#include "keys/key_ring.h"
#include "meta/replica/replica.h"
#include "runtime/world.h"

namespace hamster::admin {

class KeyWatch {
  public:
    // All outlive it.
    KeyWatch(runtime::World* control, meta::Replica* replica, keys::KeyRing* ring,
             KeyAlarms* alarms, base::Metrics* metrics);
    // Does nothing where nothing is wrapped outside.
    void start(jobs::Group* group);
    // Empty: there is none.
    [[nodiscard]] std::string alarm() const;
    // When the first token of a key service ends, ms since 1970; 0: never, or not known.
    [[nodiscard]] std::uint64_t token_end_ms() const;

  private:
    struct Logged {
        std::string alarm;
        runtime::Time at;
    };

    jobs::Step unlock();
    jobs::Step follow_up();
    jobs::Step keep_access(crypto::KeyWrapper* wrapper, Logged* logged);
    void set_gauges();

    runtime::World* control_;
    meta::Replica* replica_;
    keys::KeyRing* ring_;
    KeyAlarms* alarms_;
    base::Gauge* alarm_;
    base::Gauge* token_end_;
    std::uint64_t key_changes_ = 0;  // before the last unlock()
    runtime::Time unlock_at_{INT64_MIN};
};

}  // namespace hamster::admin
