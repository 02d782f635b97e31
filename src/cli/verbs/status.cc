// status: the members and the layout of the cluster, then the node that is asked, with its alarms.
#include "admin/ops/status.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <ostream>
#include <string>
#include <thread>
#include <vector>

#include "cli/control_client.h"
#include "cli/text/backup_text.h"
#include "cli/text/durability_text.h"
#include "cli/text/layout_text.h"
#include "cli/text/level_text.h"
#include "cli/text/units.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

constexpr auto kWatchEvery = std::chrono::seconds(2);

std::string problem_of(const admin::MemberStatus& member) {
    std::string leaving = leaving_text(member);
    if (member.state == "down") {
        const std::uint64_t silent = member.silent_ms;
        return (silent == 0 ? "not heard yet" : "silent for " + duration_text(silent / 1000)) +
               (leaving.empty() ? "" : "; " + leaving);
    }
    if (member.full) return full_text(member);
    if (!member.trouble.empty()) return member.trouble;
    if (!member.locked_keys.empty()) return "encrypted objects: " + member.locked_keys;
    if (member.lag > 1000) return fmt::format("{} entries behind", member.lag);
    if (!leaving.empty()) return leaving;
    if (auto repair = repair_text(member); !repair.empty()) return repair;
    if (!member.replaces.empty()) return "takes the place of " + member.replaces;
    if (member.corrupt_slices == 0) return {};
    return fmt::format("found {} corrupt slices since its start", member.corrupt_slices);
}

void show_members(const std::vector<admin::MemberStatus>& members, Terminal& terminal) {
    std::size_t name_width = 4;
    std::size_t host_width = 4;
    std::size_t zone_width = 4;
    for (const admin::MemberStatus& m : members) {
        name_width = std::max(name_width, m.node.size());
        host_width = std::max(host_width, m.host.size());
        zone_width = std::max(zone_width, m.zone.size());
    }
    const auto row = [&](const std::string& name, const std::string& role, const std::string& state,
                         const std::string& host, const std::string& zone,
                         const std::string& capacity, const std::string& free,
                         const std::string& version, const std::string& address,
                         const std::string& note) {
        std::string line =
            fmt::format("{:<{}}  {:<8} {:<9} {:<{}}  {:<{}}  {:>10} {:>10}  {:<8} {}", name,
                        name_width, role, state, host, host_width, zone.empty() ? "-" : zone,
                        zone_width, capacity, free, version, address);
        if (!note.empty()) line += "  (" + note + ")";
        terminal.out << line << "\n";
    };
    row("NODE", "ROLE", "STATE", "HOST", "ZONE", "CAPACITY", "FREE", "VERSION", "ADDRESS", "");
    for (const admin::MemberStatus& m : members) {
        row(m.node, m.role, m.state, m.host, m.zone, bytes_text(m.capacity_bytes),
            m.disk_free_bytes ? bytes_text(*m.disk_free_bytes) : "-", m.version, m.address,
            problem_of(m));
    }
    for (const admin::MemberStatus& m : members) {
        for (const std::string& alarm : {m.key_alarm, m.clear_text}) {
            if (!alarm.empty()) terminal.out << fmt::format("ALARM on {}: {}\n", m.node, alarm);
        }
    }
}

void show_cluster(const admin::ClusterStatus& status, Terminal& terminal) {
    if (!status.view) {
        terminal.out << fmt::format("CLUSTER   {}\n\n", status.error.value_or(""));
        return;
    }
    const admin::LeaderView& cluster = *status.view;
    show_members(cluster.members, terminal);
    if (!cluster.key_difference.empty()) {
        terminal.out << fmt::format("ALARM: {}\n", cluster.key_difference);
    }
    terminal.out << durability_text(cluster);
    if (cluster.layout) terminal.out << layout_text(*cluster.layout);
    terminal.out << level_text(cluster.upgrade);
    if (cluster.changing) terminal.out << "A change of the voters is under way.\n";
    for (const std::string& note : cluster.notes) terminal.out << fmt::format("Note: {}\n", note);
    terminal.out << "\n";
}

// A shorter leap makes locks last a little longer, which is no reason for an alarm.
constexpr std::uint64_t kLeapAlarmS = 24 * 3600;

// Empty when none was met lately.
std::string contradiction_text(const admin::Contradictions& met) {
    if (!met.recent) return {};
    if (met.count == 0) return met.detail;
    return fmt::format(
        "{} refused because metadata rows do not fit each other; everything else goes on.\n"
        "{:<9} The last, at {}: {}.\n{:<9} Please report it with the log of this node.",
        met.count == 1 ? "1 change was" : fmt::format("{} changes were", met.count), "",
        met.last.value_or("null"), met.detail, "");
}

// Empty when none is held.
std::string held_text(const admin::HeldBuckets& held) {
    constexpr std::size_t kNamed = 5;
    if (held.first.empty()) return {};
    const std::size_t named = std::min(held.first.size(), kNamed);
    std::string names = fmt::format("{}", fmt::join(std::span(held.first).first(named), ", "));
    if (held.count > named) names += fmt::format(" and {} more", held.count - named);
    return fmt::format(
        "{}: no version can be deleted, because the metadata went back and locks may be "
        "missing.\n{:<9} Set them again, then: hamster retention release BUCKET",
        names, "");
}

void show_node(const admin::NodeStatus& s, Terminal& terminal) {
    const auto line = [&](std::string_view name, const std::string& value) {
        terminal.out << fmt::format("{:<9} {}\n", name, value);
    };
    line("node", fmt::format("{} ({})", s.node, s.node_id));
    line("cluster", s.cluster_id);
    line("state", fmt::format("{}{}, up {}, version {}", s.state,
                              s.full ? ", FULL: it takes no new data" : "",
                              duration_text(s.uptime_seconds), s.version));
    if (!s.not_ready.empty()) {
        line("NOT READY", fmt::format("clients get 503 here: {}", s.not_ready));
    }
    line("holds", fmt::format("{} objects in {} buckets, {}", s.objects, s.buckets,
                              bytes_text(s.object_bytes)));
    line("disk", fmt::format("{} free of {}, {} in segments", bytes_text(s.disk_free_bytes),
                             bytes_text(s.disk_total_bytes), bytes_text(s.disk_bytes)));
    line("garbage", fmt::format("{} blobs, {}, waiting to be collected", s.garbage_blobs,
                                bytes_text(s.garbage_bytes)));
    if (s.corrupt_slices > 0) {
        line("DAMAGE",
             fmt::format("{} corrupt slices found since the start: see the log", s.corrupt_slices));
    }
    if (const std::string alarm = contradiction_text(s.contradictions); !alarm.empty()) {
        line("ALARM", alarm);
    }
    if (const std::uint64_t behind = s.lock_seconds_behind; behind >= kLeapAlarmS) {
        line("ALARM",
             fmt::format(
                 "the clocks leapt forward, or all machines were off: locks have not "
                 "counted {}.\n{:<9} `hamster accept-time` asks whether the clocks are right",
                 duration_text(behind), ""));
    }
    if (s.recovered_to) {
        line("RECOVERED",
             fmt::format("to the metadata of {}. Shards that it does not know are kept "
                         "until `hamster recover -drop-unknown`",
                         *s.recovered_to));
    }
    if (const std::string held = held_text(s.held_buckets); !held.empty()) line("HELD", held);
    if (s.metadata_backup) {
        const BackupLine said = backup_line(*s.metadata_backup);
        line(said.name, said.text);
    }
    line("s3", s.s3);
    line("admin", s.admin.empty() ? "none" : s.admin);
}

int run_status(const Args& args, Terminal& terminal) {
    for (;;) {
        auto answer = ask(args, admin::get_status);
        if (!answer && !args.is_on("watch")) return report_failure(terminal, answer.error());
        if (args.is_on("watch")) terminal.out << "\x1b[H\x1b[2J";
        if (!answer) {
            terminal.out << fmt::format("hamster: {}\n", answer.error().context);
        } else if (args.is_on("json")) {
            terminal.out << json::serialize(answer->as_sent) << "\n";
        } else {
            if (answer->cluster) show_cluster(*answer->cluster, terminal);
            show_node(answer->here, terminal);
        }
        terminal.out << std::flush;
        if (!args.is_on("watch")) return kExitOk;
        std::this_thread::sleep_for(kWatchEvery);
    }
}

constexpr Flag kStatusFlags[] = {
    kDataDir, {"watch", "", "show it again every two seconds", ""}, kJson};

constexpr Verb kStatusVerbs[] = {
    {"status", "", "Show the cluster and this node", kStatusFlags, run_status},
};

}  // namespace

std::span<const Verb> status_verbs() { return kStatusVerbs; }

}  // namespace hamster::cli
