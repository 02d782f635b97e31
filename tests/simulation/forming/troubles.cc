#include "forming/troubles.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace hamster::simulation::forming {

using runtime::Micros;
using runtime::sim::LinkFaults;

// A node that waits does no I/O, so a crash that is armed at its start strikes where it founds,
// joins or opens.
Troubles::Troubles(Fleet* fleet) : fleet_(fleet) {
    fleet_->on_start = [this](Peer& peer) {
        if (act_ != nullptr && fleet_->chance(fleet_->plan().crash_in_start_percent)) {
            arm_crash(peer, fleet_->chance(50) ? 100 : 250);
        }
    };
    fleet_->on_progress = [this](Peer& peer) {
        if (act_ == nullptr || !fleet_->chance(fleet_->plan().ambush_percent)) return;
        at(fleet_->some(0, fleet_->chance(50) ? 30 : 1000), [this, &peer] { strike(peer); });
    };
}

void Troubles::at(Micros after, std::function<void()> action) {
    agenda_.emplace(fleet_->now() + after, std::move(action));
}

Peer& Troubles::any() { return *fleet_->peers()[fleet_->below(fleet_->peers().size())]; }

void Troubles::begin(const Act* act) {
    fleet_->begin_phase("act");
    act_ = act;
    losses_left_ = act->losses;
    for (int i = 0; i < act->faults; ++i) {
        const Micros after = fleet_->some(0, fleet_->chance(30) ? 500 : act->lasts_ms);
        at(after, [this] {
            fleet_->begin_phase("fault");
            strike(any());
        });
    }
    if (act->list_grows) at(fleet_->some(0, act->lasts_ms), [this] { fleet_->grow_list(); });
}

void Troubles::tick() {
    while (!agenda_.empty() && agenda_.begin()->first <= fleet_->now()) {
        const auto action = std::move(agenda_.begin()->second);
        agenda_.erase(agenda_.begin());
        action();
    }
}

void Troubles::end_all() {
    if (act_ != nullptr && act_->list_grows) fleet_->grow_list();
    act_ = nullptr;
    agenda_.clear();
    fleet_->sim().heal_links();
    fleet_->sim().set_network_faults({});
    for (const auto& peer : fleet_->peers()) {
        peer->machine().disarm_crash();
        peer->set_paused(false);
        peer->set_slow_disk(false);
        peer->set_clock(0);
        if (fleet_->chance(70)) remount(*peer);
        peer->lose_unmounted();
    }
}

void Troubles::strike(Peer& peer) {
    if (act_->troubles.empty()) return;
    const Trouble trouble = act_->troubles[fleet_->below(act_->troubles.size())];
    const std::string_view name = kTroubleNames[static_cast<std::size_t>(trouble)];
    fleet_->say(fmt::format("fault: {} ({})", name, peer.name()));
    fleet_->report().reached(fmt::format("fault.{}", name));
    fleet_->was_troubled = true;
    switch (trouble) {
        case Trouble::kCrashAtIo:
            return arm_crash(peer, 60);
        case Trouble::kCrashNow:
            return fleet_->power_off(peer, fleet_->some(0, 8000));
        case Trouble::kStop:
            return fleet_->stop(peer);
        case Trouble::kPowerCut:
            for (const auto& each : fleet_->peers()) {
                fleet_->power_off(*each, fleet_->some(0, 3000));
            }
            return;
        case Trouble::kPause:
            peer.set_paused(true);
            return at(fleet_->some(10, 15'000), [&peer] { peer.set_paused(false); });
        case Trouble::kResets:
            fleet_->sim().set_network_faults(
                {static_cast<std::uint32_t>(fleet_->below(100'000)), 5000});
            return at(fleet_->some(200, 5000), [this] { fleet_->sim().set_network_faults({}); });
        case Trouble::kClockJump:
            return jump(peer);
        case Trouble::kSlowDisk:
            peer.set_slow_disk(true);
            return at(fleet_->some(500, 10'000), [&peer] { peer.set_slow_disk(false); });
        case Trouble::kVolumesLost:
        case Trouble::kVolumesUnmounted:
            return take_volumes(peer, trouble == Trouble::kVolumesUnmounted);
        case Trouble::kCutOneWay:
        case Trouble::kIsolate:
        case Trouble::kSplit:
        case Trouble::kFlapping:
        case Trouble::kSlowLinks:
            return hurt_links(trouble, peer);
    }
}

void Troubles::arm_crash(Peer& peer, std::uint64_t most_ios) {
    if (!peer.is_on()) return;
    peer.machine().crash_at_io(fleet_->below(most_ios) + 1, [this, &peer] {
        fleet_->say(peer.name() + ": power cut at an I/O boundary");
        fleet_->was_troubled = true;
        const bool was_serving = peer.node() != nullptr;
        fleet_->power_off(peer, fleet_->some(0, 3000));
        fleet_->report().reached(was_serving      ? "crash.serving"
                                 : peer.volume()  ? "crash.opening"
                                 : peer.may_found ? "crash.half-made-at-first"
                                                  : "crash.half-made");
        if (fleet_->chance(fleet_->plan().ambush_percent)) {
            at(Micros(0), [this, &peer] { strike(peer); });
        }
    });
}

void Troubles::hurt_link(const Peer& from, const Peer& to, LinkFaults faults, Micros for_time) {
    fleet_->say(fmt::format("{} -> {} is {} for {} ms", from.name(), to.name(),
                            faults.cut ? "cut" : "slow", for_time.count() / 1000));
    fleet_->sim().set_link(from.name(), to.name(), faults);
    at(for_time, [this, &from, &to] { fleet_->sim().set_link(from.name(), to.name(), {}); });
}

void Troubles::hurt_links(Trouble trouble, const Peer& peer) {
    const Micros time = fleet_->some(200, 15'000);
    LinkFaults faults;
    faults.cut = trouble != Trouble::kSlowLinks;
    if (!faults.cut) faults.extra_latency = fleet_->some(1, fleet_->chance(30) ? 2000 : 100);
    std::map<const Peer*, bool> side;
    for (const auto& each : fleet_->peers()) {
        side[each.get()] =
            each.get() == &peer || (trouble == Trouble::kSplit && fleet_->chance(40));
    }
    const bool is_deaf = fleet_->chance(50);  // or mute, where only one direction is cut
    for (const auto& one : fleet_->peers()) {
        for (const auto& other : fleet_->peers()) {
            const Peer* const from = one.get();
            const Peer* const to = other.get();
            if (from == to) continue;
            if (trouble == Trouble::kFlapping || trouble == Trouble::kSlowLinks) {
                if (fleet_->chance(40)) continue;
                const Micros length = fleet_->some(50, 5000);
                at(fleet_->some(0, 3000), [=, this] { hurt_link(*from, *to, faults, length); });
            } else if (side[from] != side[to] &&
                       (trouble != Trouble::kCutOneWay || side[to] == is_deaf)) {
                hurt_link(*from, *to, faults, time);
            }
        }
    }
}

void Troubles::jump(Peer& peer) {
    // One clock at most is wrong.
    for (const auto& other : fleet_->peers()) {
        if (other.get() != &peer && *other->clock_offset_ms() != 0) return;
    }
    constexpr std::array<std::uint64_t, 5> kSpansMs = {1'000, 20'000, 3'600'000, 86'400'000,
                                                       315'360'000'000};
    const auto by =
        static_cast<std::int64_t>(fleet_->below(kSpansMs[fleet_->below(kSpansMs.size())]));
    peer.set_clock(fleet_->chance(60) ? by : -by);
    fleet_->say(fmt::format("{}: the clock jumps by {} ms", peer.name(), *peer.clock_offset_ms()));
    if (fleet_->chance(60)) at(fleet_->some(500, 8000), [&peer] { peer.set_clock(0); });
}

// Of `first` alone, of a majority of the listed machines, of all but one, or of all.
void Troubles::take_volumes(Peer& first, bool do_return) {
    if (losses_left_ == 0) return;
    --losses_left_;
    std::vector<Peer*> others;
    for (const auto& peer : fleet_->peers()) {
        if (peer.get() != &first && fleet_->is_listed(*peer)) others.push_back(peer.get());
    }
    const std::size_t all = others.size() + 1;
    const std::array<std::size_t, 3> many = {all / 2 + 1, all - 1, all};
    const std::size_t count = fleet_->chance(65) ? 1 : many[fleet_->below(many.size())];
    std::vector<Peer*> chosen{&first};
    while (chosen.size() < count) {
        std::swap(others[fleet_->below(others.size())], others.back());
        chosen.push_back(others.back());
        others.pop_back();
    }
    for (Peer* peer : chosen) {
        const bool is_unmounted = do_return && !peer->has_unmounted();
        fleet_->say(peer->name() +
                    (is_unmounted ? ": the volume is not mounted" : ": the volume is lost"));
        fleet_->change_volume(*peer, is_unmounted ? &Peer::unmount : &Peer::lose_volume);
        if (is_unmounted) at(fleet_->some(100, 20'000), [this, peer] { remount(*peer); });
    }
}

void Troubles::remount(Peer& peer) {
    if (!peer.has_unmounted()) return;
    fleet_->say(peer.name() + ": the volume is back");
    fleet_->report().reached("volume.back");
    fleet_->change_volume(peer, &Peer::remount);
}

}  // namespace hamster::simulation::forming
