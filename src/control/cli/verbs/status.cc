// The subcommand `status`. It shows the alarms, the members, the layout (the table that assigns
// shards to disks) and the level (format version) of the cluster, and then the node that is asked.
// A member's "vitals" are what it has measured of itself.
#include "admin/ops/status.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <ostream>
#include <string>
#include <thread>
#include <vector>

#include "admin/alarms/assessment.h"
#include "admin/alarms/cluster_alarms.h"
#include "base/units.h"
#include "cli/control_client.h"
#include "cli/remote/guarded_output.h"
#include "cli/text/alarm_text.h"
#include "cli/text/backup_plan_text.h"
#include "cli/text/disk_text.h"
#include "cli/text/durability_text.h"
#include "cli/text/layout_text.h"
#include "cli/text/level_text.h"
#include "cli/text/link_text.h"
#include "cli/text/record_text.h"
#include "cli/text/restore_text.h"
#include "cli/text/shown_text.h"
#include "cli/text/site_text.h"
#include "cli/text/target_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

constexpr auto kWatchEvery = std::chrono::seconds(2);
// `-check` asks again for this long, so that an election or a start can finish.
constexpr auto kCheckAgainAfter = std::chrono::milliseconds(500);
constexpr auto kCheckWithin = std::chrono::seconds(8);

// The exit codes of `-check`, which are those of Nagios plugins.
constexpr int kCheckWarning = 1;
constexpr int kCheckCritical = 2;
constexpr int kCheckUnknown = 3;
static_assert(kCheckUnknown == kExitNotRunning);

// In a few words: the alarms say the rest.
std::string problem_of(const admin::MemberStatus& member) {
    std::string leaving = leaving_text(member);
    if (member.is_down()) {
        const std::uint64_t silent = member.silent_ms;
        return (silent == 0 ? "no report yet"
                            : "silent for " + base::duration_text(silent / 1000)) +
               (leaving.empty() ? "" : "; " + leaving);
    }
    if (const auto down = down_disks_text(member); !down.empty()) return "works without " + down;
    if (member.full) return full_text(member);
    if (member.vitals && member.vitals->set_back.starts_with("lacks")) {
        return "was set back in time, and catches up";
    }
    if (!member.trouble.empty()) return "takes no part in the metadata";
    if (!member.locked_keys.empty()) return "cannot open an encryption key";
    if (member.vitals && !member.vitals->disk_degraded.empty()) return member.vitals->disk_degraded;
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
    std::size_t version_width = 7;
    for (const admin::MemberStatus& m : members) {
        name_width = std::max(name_width, m.node.size());
        host_width = std::max(host_width, m.host.size());
        zone_width = std::max(zone_width, m.zone.size());
        version_width = std::max(version_width, m.version.size());
    }
    const auto row = [&](const std::string& name, const std::string& role, const std::string& state,
                         const std::string& host, const std::string& zone,
                         const std::string& capacity, const std::string& free,
                         const std::string& version, const std::string& address,
                         const std::string& note) {
        std::string line =
            fmt::format("{:<{}}  {:<8} {:<9} {:<{}}  {:<{}}  {:>10} {:>10}  {:<{}}  {}", name,
                        name_width, role, state, host, host_width, zone.empty() ? "-" : zone,
                        zone_width, capacity, free, version, version_width, address);
        if (!note.empty()) line += "  (" + note + ")";
        terminal.out << line << "\n";
    };
    row("NODE", "ROLE", "STATE", "HOST", "ZONE", "CAPACITY", "FREE", "VERSION", "ADDRESS", "");
    for (const admin::MemberStatus& m : members) {
        row(m.node, m.role.name(), m.state.name(), m.host, m.zone,
            base::bytes_text(m.capacity_bytes),
            m.disk_free_bytes ? base::bytes_text(*m.disk_free_bytes) : "-", m.version, m.address,
            problem_of(m));
    }
}

void show_cluster(const admin::LeaderView& cluster, Terminal& terminal) {
    show_members(cluster.members, terminal);
    terminal.out << disks_in_status_text(cluster);
    terminal.out << durability_text(cluster);
    if (cluster.layout) terminal.out << layout_text(*cluster.layout);
    terminal.out << level_text(cluster.upgrade);
    if (cluster.changing) terminal.out << "A change of the voters is under way.\n";
    for (const std::string& note : cluster.notes) {
        if (!admin::is_alarm_note(note)) terminal.out << fmt::format("Note: {}\n", note);
    }
    terminal.out << "\n";
}

// The feed is the ordered record of changes. Its targets are webhooks and the export of the audit
// log. A link replicates one bucket, and `copy` is set if the node runs from a copied directory.
void show_node(const admin::NodeStatus& s, Terminal& terminal) {
    const auto line = [&](std::string_view name, const std::string& value) {
        terminal.out << fmt::format("{:<9} {}\n", name, value);
    };
    line("node", fmt::format("{} ({})", s.node, s.node_id));
    line("cluster", s.cluster_id);
    line("state", fmt::format("{}, up {}, version {}", s.state.name(),
                              base::duration_text(s.uptime_seconds), s.version));
    line("holds",
         fmt::format("{} in {}, {}", base::count_text(s.objects, "object"),
                     base::count_text(s.buckets, "bucket"), base::bytes_text(s.object_bytes)));
    line("disk", fmt::format("{} free of {}, {} in segments", base::bytes_text(s.disk_free_bytes),
                             base::bytes_text(s.disk_total_bytes), base::bytes_text(s.disk_bytes)));
    line("garbage", fmt::format("{} blobs, {}, waiting to be collected", s.garbage_blobs,
                                base::bytes_text(s.garbage_bytes)));
    if (s.feed) line("feed", extent_text(*s.feed));
    for (const admin::RunningRestore& restore : s.restores) {
        line("restore", fmt::format("of bucket {} to {}: {}", restore.bucket, restore.to,
                                    restore_progress_text(restore.keys, restore.expected_keys)));
    }
    for (const admin::BackupInfo& info : s.backups) line("backup", backup_glance_text(info));
    if (const auto& backup = s.metadata_backup) {
        line("backup",
             fmt::format("of the metadata of {}, written by {}", backup->time, backup->node));
    }
    for (const admin::TargetStatus& target : s.targets) terminal.out << target_lines(target);
    if (s.site) line("site", site_glance_text(*s.site));
    for (const admin::LinkStatus& link : s.links) {
        if (s.site && link.remote == s.site->remote) continue;
        terminal.out << "link      " << link_lines(link, "          ");
    }
    if (s.running_import) line("import", import_glance_text(*s.running_import));
    if (s.copy) {
        line("copy", std::string(s.copy->isolated ? "isolated; " : "") +
                         "sends nothing out and expires nothing until `hamster confirm-move`");
    }
    line("s3", s.s3.empty() ? "none" : s.s3);
    line("admin", s.admin.empty() ? "none" : s.admin);
}

admin::Assessment assessment_of(const admin::Status& status) {
    if (status.assessment) return *status.assessment;
    return {.verdict = std::string(admin::kVerdictUnknown),
            .summary = "UNKNOWN: the node has sent no verdict."};
}

Result<Reply<admin::Status>> ask_until_known(const Args& args) {
    const auto deadline = std::chrono::steady_clock::now() + kCheckWithin;
    for (;;) {
        auto answer = ask(args, admin::get_status);
        const bool may_know_soon =
            answer && answer->assessment && answer->assessment->verdict == admin::kVerdictUnknown;
        if (!may_know_soon || std::chrono::steady_clock::now() >= deadline) return answer;
        std::this_thread::sleep_for(kCheckAgainAfter);
    }
}

// Its line goes to stdout also after an error: that is what monitoring programs show.
Exit run_status_check(const Args& args, Terminal& terminal) {
    const auto answer = ask_until_known(args);
    admin::Assessment found{.verdict = std::string(admin::kVerdictUnknown)};
    if (answer) {
        found = assessment_of(*answer);
    } else {
        found.not_known = answer.error().context;
        found.summary = fmt::format("UNKNOWN: {}{}", found.not_known,
                                    found.not_known.ends_with('?') ? "" : ".");
    }
    const int code = found.verdict == admin::kVerdictOk  ? kExitOk
                     : found.verdict == admin::kWarning  ? kCheckWarning
                     : found.verdict == admin::kCritical ? kCheckCritical
                                                         : kCheckUnknown;
    if (code != kExitOk || !args.is_on("quiet")) {
        show(args, terminal, admin::to_json(found), escape_for_display(found.summary));
    }
    return code;
}

Exit run_status(const Args& args, Terminal& terminal) {
    if (args.is_on("check")) return run_status_check(args, terminal);
    for (;;) {
        auto answer = ask(args, admin::get_status);
        if (!answer && !args.is_on("watch")) return std::unexpected(answer.error());
        if (args.is_on("watch")) unguarded(terminal.out) << "\x1b[H\x1b[2J";
        if (!answer) {
            terminal.out << fmt::format("hamster: {}\n", answer.error().context);
        } else if (args.is_on("json")) {
            terminal.out << json::serialize(answer->as_sent) << "\n";
        } else {
            terminal.out << alarms_text(assessment_of(*answer));
            const auto& cluster = answer->cluster;
            if (cluster && cluster->view) show_cluster(*cluster->view, terminal);
            show_node(answer->here, terminal);
            if (answer->alert_destinations == 0U) terminal.out << "\n" << kNobodyIsTold << "\n";
        }
        terminal.out << std::flush;
        if (!args.is_on("watch")) return kExitOk;
        std::this_thread::sleep_for(kWatchEvery);
    }
}

constexpr Flag kStatusFlags[] = {
    kLocalNode,
    excluding("watch", "-check looks once: leave out -watch",
              {"check", "", "print only the summary, and set the exit code", ""}),
    needing("check", "-quiet needs -check",
            {"quiet", "", "with -check: print nothing if the exit code is 0", ""}),
    {"watch", "", "refresh every two seconds", ""},
    kJson};

constexpr std::string_view kStatusLongHelp =
    "The first sentence says that all is well, or names the worst alarm of the whole cluster. "
    "Each\n"
    "alarm says what it means for the data, and what to do.\n"
    "\n"
    "With -check the exit code is 0 if all is well, 1 for a warning, 2 for a critical alarm, and "
    "3\n"
    "if the node does not answer or cannot tell. To be told when something is wrong, see\n"
    "`hamster help alert add`.\n";

constexpr Verb kStatusVerbs[] = {
    {"status", "", "Show the alarms, the cluster and this node", kStatusFlags, run_status,
     kStatusLongHelp},
};

}  // namespace

std::span<const Verb> status_verbs() { return kStatusVerbs; }

}  // namespace hamster::cli
