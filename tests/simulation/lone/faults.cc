// What goes wrong with the node's disk, clock and network.
#include <fmt/format.h>

#include <array>
#include <utility>

#include "base/reason.h"
#include "lone/run.h"
#include "metadata_damage.h"
#include "node/recover.h"
#include "shards/record.h"

namespace hamster::simulation::lone {

namespace {

// Where the slices of a segment of long bodies end: in a block whose last bytes are their header.
struct FoundSlice {
    std::uint64_t offset = 0;
    std::uint32_t span = 0;
    std::uint32_t length = 0;  // of the payload
};

std::vector<FoundSlice> slices_in(std::string_view content) {
    std::vector<FoundSlice> found;
    for (std::size_t end = base::kBlock; end <= content.size(); end += base::kBlock) {
        const std::string_view tail =
            content.substr(end - shards::kHeaderBytes, shards::kHeaderBytes);
        const auto header = shards::decode_header(base::as_bytes(tail));
        if (!header || header->kind != shards::Kind::kSlice) continue;
        const std::uint32_t span = shards::large_span(header->length);
        if (span <= end && header->offset == end - span)
            found.push_back({end - span, span, header->length});
    }
    return found;
}

// One slice written over another of its size: the disk missed. Both are whole, one is in the wrong
// place.
Task<void> misdirect(runtime::World* world, std::string path, std::uint64_t from, std::uint64_t to,
                     std::uint32_t span) {
    auto opened = co_await world->disk.open(std::move(path), runtime::Disk::Mode::kReadWrite);
    if (!opened) co_return;
    const std::unique_ptr<runtime::File> file = std::move(*opened);
    base::Buffer buffer(span);
    buffer.resize(span);
    auto got = co_await file->read(from, buffer.writable());
    if (!got || *got < span) co_return;
    std::vector<base::Bytes> pieces{buffer.bytes()};
    (void)co_await file->write_durable(to, std::move(pieces));
}

Task<void> recover_here(runtime::World* world, node::Options options, Result<void>* done) {
    auto plan = co_await node::plan_recovery(world, options, nullptr, "");
    if (plan) {
        *done = co_await node::perform_recovery(world, options, std::move(*plan));
    } else {
        *done = std::unexpected(plan.error());
    }
}

}  // namespace

Task<void> Scenario::list_here(runtime::World* world, std::string dir,
                               std::vector<std::string>* names) {
    auto listed = co_await world->disk.list(std::move(dir));
    if (listed) *names = *listed;
}

bool Scenario::misdirect_in(const std::string& path) {
    const auto content = machine_.durable_content(path);
    if (!content) return false;
    const std::vector<FoundSlice> slices = slices_in(*content);
    bool any = false;
    for (int attempt = 0; attempt < 8 && !slices.empty() && !is_down_; ++attempt) {
        const FoundSlice to = slices[random_.below(slices.size())];
        std::vector<FoundSlice> alike;
        for (const FoundSlice& other : slices) {
            if (other.length == to.length && other.offset != to.offset) alike.push_back(other);
        }
        if (alike.empty()) continue;
        const FoundSlice from = alike[random_.below(alike.size())];
        any = sim_.run_on(machine_,
                          misdirect(&machine_.world(), path, from.offset, to.offset, to.span)) ||
              any;
    }
    return any;
}

// Unreadable sectors pass, and then nothing may be lost. What is cut off is gone.
void Scenario::damage_media() {
    if (media_.chance(50)) {
        has_bad_sectors_ = errors_happened_ = true;
        tell();
        say(media_.spoil_segments(machine_));
    }
    if (!is_down_) return;
    if (media_.chance(60)) say(media_.damage_other_file(machine_));
    if (plan_.has(Fault::kBitRot) && media_.chance(40)) {
        stage_.bodies_may_be_lost = true;
        say(media_.cut_segment(machine_));
    }
}

void Scenario::rot_segment() {
    if (is_down_) return;
    std::vector<std::string> names;
    const std::string dir = "shards/segments";
    if (!sim_.run_on(machine_, list_here(&machine_.world(), dir, &names)) || names.empty()) return;
    rotten_ = true;
    stage_.bodies_may_be_lost = true;
    if (chance(50)) {
        for (const std::string& name : names) {
            if (!name.ends_with(".large") || is_down_) continue;
            if (misdirect_in(dir + "/" + name)) reached("fault.misdirected-write");
        }
        return;
    }
    const std::string path = dir + "/" + names[random_.below(names.size())];
    const auto content = machine_.durable_content(path);
    if (!content || content->size() <= base::kBlock) return;
    machine_.flip_bit(path, base::kBlock * 8 + random_.below((content->size() - base::kBlock) * 8));
    reached("fault.bit-rot");
    say("a bit of " + path + " flips");
}

// Damage that cannot be a torn tail: early in the first of the log's files, with much behind it.
bool Scenario::rot_log() {
    begin_phase("log rot");
    if (is_down_) return false;
    std::vector<std::string> names;
    const std::string dir = "meta/log";
    if (!sim_.run_on(machine_, list_here(&machine_.world(), dir, &names)) || names.empty())
        return false;
    const std::string path = dir + "/" + names.front();
    const auto content = machine_.durable_content(path);
    if (!content) return false;
    // The last block has the mark of the end, or a receipt.
    const std::size_t end = content->find_last_not_of('\0', content->size() - base::kBlock - 1);
    if (end == std::string::npos || end < 12 * base::kBlock) return false;
    down();
    // In the header of a group, which is never padding.
    const std::uint64_t block = 1 + random_.below(end / base::kBlock / 4);
    machine_.flip_bit(path, block * base::kBlock * 8 + random_.below(128));
    reached("fault.log-rot");
    say("a bit of " + path + " flips");
    rotten_ = true;
    return true;
}

// The node starts with everything, or it asks for `recover` and has destroyed nothing.
void Scenario::hurt_metadata() {
    runtime::Prng random = runtime::Prng::split(plan_.seed, "metadata damage");
    end_windows();
    down();
    const auto damage = damage_metadata(machine_, random, false);
    if (!damage) return;
    say(damage->text);
    reached(damage->point());
    const bool was_rotten = std::exchange(rotten_, true);
    const bool has_started = start();
    rotten_ = was_rotten;
    if (has_started) return reached("damage.mended");
    if (report_.failed() || !open_error_) return;
    // A full disk takes the space of the checkpoints.
    const bool may_refuse =
        damage->kind == "log" || (damage->kind == "store" && plan_.has(Fault::kFullDisk));
    if (!may_refuse || open_error_->reason != Reason::kMetadataDamaged) {
        return report_.violation("I1", damage->text + ": " + open_error_->context);
    }
    if (damage->how == "unreadable" && random.below(2) == 0) {
        machine_.make_readable();
        refused_for_good_ = false;
        return reached("damage.passed");
    }
    if (!open_error_->context.contains("What is left is")) return;
    stage_.stop = true;  // the model does not know what is lost
    sim_.run_until([this] { return gate_.count() == 0; }, std::chrono::hours(1));
    Result<void> done;
    sim_.run_on(machine_, recover_here(&machine_.boot(), plan_.options, &done));
    if (!done) return report_.violation("I10", "recover fails: " + done.error().context);
    down();
    rotten_ = false;
    if (start()) reached("damage.recovered");
}

void Scenario::end_windows() {
    if (lacks_space()) reached("full-disk.freed");
    metadata_scans_.arm(0);
    index_scans_.arm(0);
    cuts_scans_ = false;
    disk_ = DiskFaults{};
    disk_.capacity_bytes = kCapacity;
    set_disk();
    sim_.set_network_faults({});
    windows_open_ = false;
    tell();
}

void Scenario::inject() {
    const Fault fault = plan_.kinds[random_.below(plan_.kinds.size())];
    say(fmt::format("fault: {}", name_of(fault)));
    if (fault != Fault::kBitRot) reached(fmt::format("fault.{}", name_of(fault)));
    switch (fault) {
        case Fault::kCrashAtIo:
            return arm(chance(50) ? 30 : 400);
        case Fault::kCrashNow:
            return down();
        case Fault::kCleanRestart:
            return clean_stop();
        case Fault::kDiskErrors:
            disk_.read_eio_ppm = chance(50) ? 20'000 : 0;
            disk_.write_eio_ppm = chance(50) ? 20'000 : 0;
            disk_.sync_eio_ppm = chance(50) ? 20'000 : 0;
            errors_happened_ = poisonable_ = true;
            break;
        case Fault::kSlowDisk:
            disk_.slow_ppm = 20'000;
            lingers_ = true;
            break;
        case Fault::kFullDisk:
            lingers_ = true;
            disk_.capacity_bytes = machine_.allocated_bytes() + random_.below(3ULL << 20);
            if (plan_.seed % 5 == 2) {
                reached("full-disk.by-quota");
                disk_.quota_bytes = std::exchange(disk_.capacity_bytes, kCapacity);
            }
            break;
        case Fault::kClockJump: {
            constexpr std::array<std::int64_t, 5> kSpans = {20'000, 3'600'000, 10'000'000,
                                                            86'400'000, 31'536'000'000};
            const std::int64_t span = kSpans[random_.below(kSpans.size())];
            const auto jump =
                static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(span)));
            stage_.server_offset_ms += chance(60) ? jump : -jump;
            most_offset_ms_ = std::max(most_offset_ms_, stage_.server_offset_ms);
            machine_.set_clock_offset_ms(stage_.server_offset_ms);
            return;
        }
        case Fault::kNetworkReset:
            sim_.set_network_faults({static_cast<std::uint32_t>(random_.below(20'000)), 5000});
            break;
        case Fault::kShortScan:
            metadata_scans_.arm(random_.below(chance(70) ? 20 : 300));
            index_scans_.arm(random_.below(60));
            cuts_scans_ = errors_happened_ = poisonable_ = true;
            if (chance(30)) down();  // a start frees what the index does not name
            break;
        case Fault::kBitRot:
            return rot_segment();
    }
    windows_open_ = true;
    tell();
    set_disk();
}

}  // namespace hamster::simulation::lone
