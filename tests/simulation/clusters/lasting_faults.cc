// The part of ClusterFaults that the check of verdicts needs: faults that last.
#include <chrono>
#include <cstdint>
#include <vector>

#include "clusters/faults.h"

namespace hamster::simulation {

namespace {
constexpr runtime::Micros kNeverAnswers = std::chrono::hours(1);
constexpr std::uint32_t kAlwaysPpm = 1'000'000;
}  // namespace

bool has_hung_disk(const Member& member) { return member.disk().extra_latency == kNeverAnswers; }

void ClusterFaults::set_link(const std::string& from, const std::string& to,
                             const runtime::sim::LinkFaults& faults) {
    is_cut_[{from, to}] = faults.cut;
    cluster_->sim().set_link(from, to, faults);
}

bool ClusterFaults::is_cut(const std::string& from, const std::string& to) const {
    const auto found = is_cut_.find({from, to});
    return found != is_cut_.end() && found->second;
}

// One follower loses some of the others, and the leader notices nothing by itself.
void ClusterFaults::part_followers() {
    std::vector<Member*> followers = cluster_->taking_part();
    std::erase(followers, cluster_->leader());
    if (followers.size() < 2) return;
    Member* const one = followers[below(followers.size())];
    std::erase(followers, one);
    const runtime::Micros time = cluster_->some(2000, 20'000);
    for (const Member* other : followers) {
        cut(one->name(), other->name(), time);
        if (chance(70)) cut(other->name(), one->name(), time);
        if (chance(50)) return;
    }
}

// No verdict can foresee a throw of dice. So what fails by chance fails always from here on, or
// never.
void ClusterFaults::freeze() {
    agenda_.clear();
    ambushes_.clear();
    cluster_->stop_altering();
    cluster_->sim().set_network_faults({});
    for (const auto& member : cluster_->members()) {
        runtime::sim::DiskFaults disk = member->disk();
        for (std::uint32_t* ppm : {&disk.read_eio_ppm, &disk.write_eio_ppm, &disk.sync_eio_ppm}) {
            if (*ppm > 0) *ppm = chance(75) ? kAlwaysPpm : 0;
        }
        if (disk.slow_ppm > 0 && chance(75)) disk.extra_latency = kNeverAnswers;
        disk.slow_ppm = 0;
        member->set_disk(disk);
        member->scans.arm(0);
    }
}

}  // namespace hamster::simulation
