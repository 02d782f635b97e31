// The faults of --operator. Each lasts until the operator does something about it.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "operator/site.h"

namespace hamster::simulation::racks {

enum class Fault : std::uint8_t {
    kDiskDies,
    kDiskUnplugged,
    kDiskSeemsDead,
    kReadOnly,
    kQuota,
    kOldImage,
    kSnapshot,  // of all disks of a machine, but not of its fast directory
    kMachineLost,
    kMachineDown,
    kPowerCut,
    kLatentDamage,
    kSmallerProfile,
};
inline constexpr std::array<std::string_view, 12> kFaultNames = {
    "disk-dies",    "disk-unplugged", "disk-seems-dead", "read-only",
    "quota",        "old-image",      "snapshot",        "machine-lost",
    "machine-down", "power-cut",      "latent-damage",   "smaller-profile"};

void inject(Site& site, Fault fault);
// One machine, or all, start with a clock that is wrong by days or years. It is put right seconds
// later.
void start_with_wrong_clock(Site& site);

}  // namespace hamster::simulation::racks
