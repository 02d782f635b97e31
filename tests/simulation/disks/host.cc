#include "disks/host.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "node/disks/lost_disks.h"

namespace hamster::simulation::racks {

namespace {

Task<void> run_to_end(HostProcess* process, Task<Result<void>> task) {
    process->end = co_await std::move(task);
}

}  // namespace

void Bay::fall_ill(Ailment what) {
    HAMSTER_ASSERT(ailment == Ailment::kNone, serial);
    ailment = what;
    runtime::sim::DiskFaults faults = volume->faults();
    switch (what) {
        case Ailment::kNone:
            break;
        case Ailment::kUnmounted:
            host->unmount(path);
            [[fallthrough]];
        case Ailment::kDead:
            volume->die();
            break;
        case Ailment::kHangs:
            volume->hang();
            break;
        case Ailment::kReadOnly:
            faults.write_eio_ppm = faults.sync_eio_ppm = 1'000'000;
            break;
        case Ailment::kFlaky:
            faults.read_eio_ppm = faults.write_eio_ppm = faults.sync_eio_ppm = 50'000;
            break;
        case Ailment::kFull:
            faults.capacity_bytes = volume->allocated_bytes();
            break;
    }
    volume->set_faults(faults);
}

void Bay::recover() {
    volume->set_faults({.capacity_bytes = bytes});
    if (volume->is_dead()) volume->revive();
    if (volume->hangs()) volume->unhang();
    if (ailment == Ailment::kUnmounted) host->machine().mount(path, *volume);
    ailment = Ailment::kNone;
}

Host::Host(runtime::sim::Simulator* sim, std::size_t number, node::Options given)
    : options(std::move(given)), machine_(&sim->machine(fmt::format("n{}", number))) {
    options.name = options.hostname = options.host = fmt::format("n{}", number);
    options.listen = fmt::format("10.0.0.{}:7946", number);
    options.s3_address = name() + ":9000";
}

Bay Host::new_disk(std::uint64_t bytes, std::string path) {
    ++disks_made_;
    if (path.empty()) path = fmt::format("/mnt/{}", disks_made_);
    Volume& volume = machine_->mount_new(path);
    volume.set_faults({.capacity_bytes = bytes});
    volume.device().serial = fmt::format("{}-s{}", name(), disks_made_);
    return {.host = this,
            .serial = volume.device().serial,
            .path = std::move(path),
            .volume = &volume,
            .bytes = bytes};
}

void Host::unmount(const std::string& path) { mount_points_.push_back(&machine_->unmount(path)); }

bool Host::has_written_to_mount_point() const {
    return std::ranges::any_of(mount_points_, &Volume::was_written);
}

node::Process Host::boot() {
    HAMSTER_ASSERT(process_ == nullptr, name());
    runtime::World* const world = &machine_->boot();
    process_ = std::make_unique<HostProcess>(world);
    was_crippled = lacks_majority();
    node::Process process;
    process.control = world;
    process.io = {world};
    process.drives = &machine_->drives();
    process.keys = &process_->keys;
    return process;
}

void Host::serve() {
    node::Process process = boot();
    node::Options own = options;
    process.io = threads.equip(machine_, process.control, &own);
    own.on_waiting = [this](const std::string& why, Reason reason) {
        last_error = why;
        obstacle = reason;
        process_->is_waiting = true;
        process_->asks_for_command = node::has_too_few_disks({Code::kPrecondition, why, reason});
    };
    process_->service = node::Service::make(process, std::move(own), bootstrap, [this] {
        process_->asks_for_command = process_->is_waiting = false;
        obstacle = {};
    });
    runtime::spawn(process.control->executor, process_->gate, "serve",
                   run_to_end(process_.get(), process_->service->run()));
}

void Host::accept_lost_disks() {
    run_command(
        [this](const node::Process& process) { return node::accept_lost_disks(process, options); });
}

void Host::run_command(const std::function<Task<Result<void>>(node::Process)>& command) {
    const node::Process process = boot();
    process_->is_command = true;
    runtime::spawn(process.control->executor, process_->gate, "recover",
                   run_to_end(process_.get(), command(process)));
}

void Host::power_off() {
    machine_->disarm_crash();
    needs_command = false;
    if (process_) machine_->crash([this] { process_.reset(); });
}

node::Node* Host::node() const {
    return process_ && process_->service ? process_->service->node() : nullptr;
}

bool Host::lacks_majority() const {
    int lead = 0;
    for (const Bay& bay : bays) {
        if (bay.is_forgotten) continue;
        if (bay.ailment != Ailment::kNone || bay.wish == Wish::kGone) {
            --lead;
        } else if (bay.wish == Wish::kStay || bay.wish == Wish::kBeReplaced) {
            ++lead;
        }
    }
    return lead <= 0;
}

bool Host::looks_new() const {
    return bootstrap.makes_node(options) && is_lost() &&
           std::ranges::none_of(options.disks.paths, [this](const std::string& path) {
               return machine_->volume(path).was_written();
           });
}

bool Host::is_lost() const {
    return std::ranges::none_of(bays, [](const Bay& bay) {
        return bay.ailment == Ailment::kNone && bay.wish != Wish::kGone && bay.wish != Wish::kCome;
    });
}

}  // namespace hamster::simulation::racks
