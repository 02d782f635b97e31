// The faults of --sites: of the nodes of either site, and of the link between the two.
#pragma once

#include <functional>
#include <map>

#include "sites/stage.h"

namespace hamster::simulation::sites {

class Outages {
  public:
    explicit Outages(Stage* stage) : stage_(stage) {}

    void begin();
    // Called every few milliseconds.
    void tick();
    void end_all();
    // A cut between the sites that outlasts the other faults.
    void keep_apart(bool are_apart);

  private:
    void strike_site(Outage outage, const Site& site);
    void strike_link(Outage outage, const Site& from);
    void set_way(const Site& from, const runtime::sim::LinkFaults& faults);
    void reset_link();
    void after(runtime::Micros time, std::function<void()> end);

    Stage* stage_;
    bool are_apart_ = false;
    bool is_on_ = false;
    runtime::Time next_at_{};
    std::multimap<runtime::Time, std::function<void()>> ends_;
};

}  // namespace hamster::simulation::sites
