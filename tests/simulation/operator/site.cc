#include "operator/site.h"

#include <algorithm>
#include <array>
#include <utility>

#include "admin/ops/backup.h"
#include "admin/ops/members.h"
#include "admin/ops/status.h"

namespace hamster::simulation::racks {

namespace {

constexpr Micros kSettlesWithin = std::chrono::seconds(90);
// The files of docs/guides/disks.md#save-the-keys.
constexpr std::array kSavedKeyFiles = {"cluster.secret", "hamster.format", "node.key", "node.crt",
                                       "ca.crt"};

Task<void> read_backup(runtime::Drives* drives, std::string path, std::string* content) {
    const std::size_t end_of_mount = path.find("/checkpoints/");
    const auto drive = co_await drives->open(path.substr(0, end_of_mount), false);
    if (!drive) co_return;
    const auto read =
        co_await runtime::read_file(&(*drive)->disk(), path.substr(end_of_mount + 1), 16U << 20U);
    *content = read.value_or("");
}

}  // namespace

bool is_about_present(const admin::Alarm& alarm) {
    using admin::AlarmId;
    constexpr std::array kLasting = {AlarmId::kDataDamaged, AlarmId::kWriteFailed,
                                     AlarmId::kDiskDying,   AlarmId::kNodeWasRolledBack,
                                     AlarmId::kPathUnused,  AlarmId::kBackupOutdated};
    const admin::AlarmKind* const kind = admin::alarm_kind_named(alarm.name);
    return kind == nullptr || !std::ranges::contains(kLasting, kind->id);
}

std::vector<Bay*> Site::disks() const {
    std::vector<Bay*> all = rack->bays();
    std::erase_if(all, [this](const Bay* bay) { return !std::ranges::contains(hosts, bay->host); });
    return all;
}

bool Site::is_lost(const Host& host) const {
    return std::ranges::all_of(host.bays, [this](const Bay& bay) { return broken.contains(&bay); });
}

bool Site::is_within_tolerance() const {
    if (harmed.empty() && returning.empty()) return true;
    // A write that a disk has missed has less redundancy, so disturbed disks count too.
    std::set<const Bay*> affected = harmed;
    affected.insert(disturbed.begin(), disturbed.end());
    std::set<const Host*> machines;
    for (const Bay* bay : affected) machines.insert(bay->host);
    return affected.size() <= parity &&
           (is_alone() || 2 * machines.size() < hosts.size() + removed_machines);
}

Host* Site::serving() const {
    for (Host* host : hosts) {
        if (host->node() == nullptr || is_lost(*host)) continue;
        const auto& driver = host->node()->metadata().driver();
        if (!driver.failure() && driver.core().role() == raft::Role::kLeader) return host;
    }
    return nullptr;
}

void Site::found() {
    for (Host* host : hosts) {
        const std::string lack = rack->until_nothing_lacks(
            [&]() -> std::string {
                if (host->wants_up)
                    return host->node() != nullptr ? "" : "no start: " + host->last_error;
                host->bootstrap.may_init = host == hosts.front();
                if (!host->bootstrap.may_init) {
                    const auto made =
                        rack->ask<admin::JoinToken>(*hosts.front(), "POST /v1/cluster/token");
                    if (!made) return made.error().context;
                    host->bootstrap.token = made->token;
                }
                host->wants_up = true;
                return "it starts";
            },
            kSettlesWithin);
        if (!lack.empty()) return rack->report.violation("I10", lack);
        host->bootstrap = {};
        host->failed_starts = 0;
    }
    const std::string lack = rack->until_nothing_lacks(
        [this]() -> std::string {
            const Host* const host = serving();
            if (host == nullptr) return "no leader";
            if (host->node()->metadata().local_view().layout().value_or(proto::Layout()).m() <
                parity)
                return "too little parity";
            if (hosts.size() < 3) return "";
            for (const Host* each : hosts) {
                const auto verdict = rack->ask<admin::StopVerdict>(
                    *host, "POST /v1/cluster/can-stop",
                    fmt::format(R"({{"node":"{}","dry_run":true}})", each->name()));
                if (!verdict || !verdict->can_stop) return each->name() + " cannot be spared";
            }
            return "";
        },
        kSettlesWithin);
    if (!lack.empty()) rack->report.violation("I10", "a new store: " + lack);
}

void Site::back_up() {
    const Host& first = *hosts.front();
    if (rack->ask(first, "POST /v1/metadata/backup")) {
        rack->pass(std::chrono::seconds(1));
        const auto progress =
            rack->ask<admin::BackupProgress>(first, "POST /v1/metadata/backup/look");
        const std::string file =
            progress ? progress->written.value_or(admin::BackupFile()).file : "";
        // With several disks, the name begins with the path of one.
        const std::string path =
            file.starts_with('/') ? file : first.bays.front().path + "/" + file;
        (void)rack->sim.run_on(first.machine(),
                               read_backup(&first.machine().drives(), path, &metadata_backup));
    }
    if (metadata_backup.empty()) rack->report.violation("I10", "the metadata is not backed up");
    for (Host* host : hosts) {
        host->wants_up = false;
        rack->stop(*host);
    }
    for (const Bay* bay : disks())
        images[bay->host->name() + bay->path] = bay->volume->take_image();
    for (Host* host : hosts) {
        const Volume& volume = *host->bays.front().volume;
        for (const char* name : kSavedKeyFiles)
            saved_keys[host->name()][name] = volume.durable_content(name).value_or("");
        host->wants_up = true;
    }
}

void Site::record_replacement() {
    const DiskOffer taken = std::exchange(offered, {});
    if (taken.fresh == nullptr)
        return rack->report.violation("I28", "a disk is replaced by one that nobody has named");
    taken.fresh->wish = Wish::kStay;
    taken.old->wish = Wish::kBeReplaced;
    taken.fresh->host->options.disks.paths.push_back(taken.fresh->path);
}

void Site::record_removal(std::string_view node) {
    Host* const host = rack->host_named(node);
    if (!std::ranges::contains(hosts, host)) return;
    if (!is_lost(*host))
        rack->report.violation("I28", host->name() + " is removed, although it is not lost");
    std::erase(hosts, host);
    ++removed_machines;
    host->wants_up = false;
    host->power_off();
}

void Site::restore_image(Bay& disk) const {
    rack->say(disk.serial + " is as it was at the backup");
    disk.volume->set_back(*images.at(disk.host->name() + disk.path));
}

bool Site::wait_until_well() const {
    const auto lack = [this]() -> std::string {
        for (const Host* host : hosts) {
            const auto status = rack->ask<admin::Status>(*host, "GET /v1/status");
            if (!status) return status.error().context;
            const admin::Assessment found = status->assessment.value_or(admin::Assessment());
            if (found.verdict != admin::kVerdictOk) return found.summary;
        }
        return "";
    };
    return rack->until_nothing_lacks(lack, kSettlesWithin).empty();
}

bool Site::scrub(const Host& host) const {
    const auto begun = rack->ask<admin::Scrub>(host, "POST /v1/scrub", "{}");
    if (!begun) return false;
    bool has_failed = false;
    const auto lack = [&]() -> std::string {
        const auto status = rack->ask<admin::Status>(host, "GET /v1/status");
        has_failed = status && !status->here.scrub_failure.empty();
        return status && status->here.scrub_passes >= begun->scrub_passes ? "" : "the scrub";
    };
    return rack->until_nothing_lacks(lack, std::chrono::seconds(30)).empty() && !has_failed;
}

}  // namespace hamster::simulation::racks
