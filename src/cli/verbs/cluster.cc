// status, token, can-stop, transfer-leadership and remove: what people ask of a cluster, through
// the node that runs on the data directory.
#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <ostream>
#include <thread>
#include <vector>

#include "bench/options.h"
#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/question.h"
#include "cli/text/backup_text.h"
#include "cli/text/layout_text.h"
#include "cli/text/level_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

constexpr auto kWatchEvery = std::chrono::seconds(2);

// ---- status ---------------------------------------------------------------------------------

// Empty if the node is of a release that does not have the field.
std::string alarm_in(const json::object& object, std::string_view name) {
    return is_known(object, name) ? text_of(object, name) : std::string();
}

std::string problem_of(const json::object& member) {
    if (text_of(member, "state") == "down") {
        const std::uint64_t silent = number_of(member, "silent_ms");
        const std::string leaving = leaving_text(member);
        return (silent == 0 ? "not heard yet" : "silent for " + duration_text(silent / 1000)) +
               (leaving.empty() ? "" : "; " + leaving);
    }
    if (bool_of(member, "full")) return full_text(member);
    if (const auto trouble = text_of(member, "trouble"); !trouble.empty()) return trouble;
    if (const auto locked = alarm_in(member, "locked_keys"); !locked.empty()) {
        return "encrypted objects: " + locked;
    }
    const std::uint64_t lag = number_of(member, "lag");
    if (lag > 1000) return fmt::format("{} entries behind", lag);
    if (auto leaving = leaving_text(member); !leaving.empty()) return leaving;
    if (auto repair = repair_text(member); !repair.empty()) return repair;
    const std::string replaced = text_of(member, "replaces");
    if (!replaced.empty()) return "takes the place of " + replaced;
    const auto corrupt = number_of(member, "corrupt_slices");
    return corrupt == 0 ? std::string()
                        : fmt::format("found {} corrupt slices since its start", corrupt);
}

void show_members(const json::array& members, Terminal& terminal) {
    std::size_t name_width = 4;
    std::size_t host_width = 4;
    std::size_t zone_width = 4;
    for (const json::value& value : members) {
        name_width = std::max(name_width, text_of(value.as_object(), "node").size());
        host_width = std::max(host_width, text_of(value.as_object(), "host").size());
        zone_width = std::max(zone_width, text_of(value.as_object(), "zone").size());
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
    for (const json::value& value : members) {
        const json::object& m = value.as_object();
        const bool is_heard = is_known(m, "disk_free_bytes");
        row(text_of(m, "node"), text_of(m, "role"), text_of(m, "state"), text_of(m, "host"),
            text_of(m, "zone"), bytes_text(number_of(m, "capacity_bytes")),
            is_heard ? bytes_text(number_of(m, "disk_free_bytes")) : "-", text_of(m, "version"),
            text_of(m, "address"), problem_of(m));
    }
    for (const json::value& value : members) {
        const json::object& m = value.as_object();
        for (const char* const field : {"key_alarm", "clear_text"}) {
            const std::string alarm = alarm_in(m, field);
            if (alarm.empty()) continue;
            terminal.out << fmt::format("ALARM on {}: {}\n", text_of(m, "node"), alarm);
        }
    }
}

bool names_zones(const json::object& cluster) {
    const json::value* members = cluster.if_contains("members");
    return members != nullptr && std::ranges::any_of(members->as_array(), [](const auto& value) {
               return !text_of(value.as_object(), "zone").empty();
           });
}

void show_cluster(const json::object& cluster, Terminal& terminal) {
    if (cluster.contains("error")) {
        terminal.out << fmt::format("CLUSTER   {}\n\n", text_of(cluster, "error"));
        return;
    }
    if (const json::value* members = cluster.if_contains("members")) {
        show_members(members->as_array(), terminal);
    }
    if (const std::string alarm = alarm_in(cluster, "key_difference"); !alarm.empty()) {
        terminal.out << fmt::format("ALARM: {}\n", alarm);
    }
    if (const json::value* layout = cluster.if_contains("layout")) {
        const bool has_zones = names_zones(cluster);
        if (layout->is_object()) terminal.out << layout_text(layout->get_object(), has_zones);
    }
    terminal.out << level_text(cluster);
    if (bool_of(cluster, "changing")) terminal.out << "A change of the voters is under way.\n";
    if (const json::value* notes = cluster.if_contains("notes")) {
        for (const json::value& note : notes->as_array()) {
            terminal.out << fmt::format("Note: {}\n", note.as_string().c_str());
        }
    }
    terminal.out << "\n";
}

// Shorter ones make locks last a little longer, and nobody needs to know.
constexpr std::uint64_t kLeapAlarmS = 24 * 3600;

// Empty when none was met lately.
std::string contradiction_text(const json::object& status) {
    const json::value* value = status.if_contains("contradictions");
    const json::object* met = value == nullptr ? nullptr : value->if_object();
    if (met == nullptr || !bool_of(*met, "recent")) return {};
    const std::uint64_t count = number_of(*met, "count");
    if (count == 0) return text_of(*met, "detail");
    return fmt::format(
        "{} refused because metadata rows do not fit each other; everything else goes on.\n"
        "{:<9} The last, at {}: {}.\n{:<9} Please report it with the log of this node.",
        count == 1 ? "1 change was" : fmt::format("{} changes were", count), "",
        text_of(*met, "last"), text_of(*met, "detail"), "");
}

// Empty when none is held.
std::string held_text(const json::object& status) {
    constexpr std::size_t kNamed = 5;
    const json::value* value = status.if_contains("held_buckets");
    const json::object* held = value == nullptr ? nullptr : value->if_object();
    const json::value* first = held == nullptr ? nullptr : held->if_contains("first");
    if (first == nullptr || !first->is_array() || first->get_array().empty()) return {};
    std::string names;
    std::size_t named = 0;
    for (const json::value& name : first->get_array()) {
        if (named == kNamed || !name.is_string()) break;
        names += (named++ == 0 ? "" : ", ") + std::string(name.get_string());
    }
    const std::uint64_t count = number_of(*held, "count");
    if (count > named) names += fmt::format(" and {} more", count - named);
    return fmt::format(
        "{}: no version can be deleted, because the metadata went back and locks may be "
        "missing.\n{:<9} Set them again, then: hamster retention release BUCKET",
        names, "");
}

void show_status(const json::object& s, Terminal& terminal) {
    const json::value* cluster = s.if_contains("cluster");
    if (cluster != nullptr && cluster->is_object()) show_cluster(cluster->get_object(), terminal);
    const bool is_full = bool_of(s, "full");
    const auto line = [&](std::string_view name, const std::string& value) {
        terminal.out << fmt::format("{:<9} {}\n", name, value);
    };
    line("node", fmt::format("{} ({})", text_of(s, "node"), text_of(s, "node_id")));
    line("cluster", text_of(s, "cluster_id"));
    line("state",
         fmt::format("{}{}, up {}, version {}", text_of(s, "state"),
                     is_full ? ", FULL: it takes no new data" : "",
                     duration_text(number_of(s, "uptime_seconds")), text_of(s, "version")));
    if (const std::string why = alarm_in(s, "not_ready"); !why.empty()) {
        line("NOT READY", fmt::format("clients get 503 here: {}", why));
    }
    line("holds", fmt::format("{} objects in {} buckets, {}", number_of(s, "objects"),
                              number_of(s, "buckets"), bytes_text(number_of(s, "object_bytes"))));
    line("disk",
         fmt::format("{} free of {}, {} in segments", bytes_text(number_of(s, "disk_free_bytes")),
                     bytes_text(number_of(s, "disk_total_bytes")),
                     bytes_text(number_of(s, "disk_bytes"))));
    line("garbage",
         fmt::format("{} blobs, {}, waiting to be collected", number_of(s, "garbage_blobs"),
                     bytes_text(number_of(s, "garbage_bytes"))));
    if (number_of(s, "corrupt_slices") > 0) {
        line("DAMAGE", fmt::format("{} corrupt slices found since the start: see the log",
                                   number_of(s, "corrupt_slices")));
    }
    if (const std::string alarm = contradiction_text(s); !alarm.empty()) line("ALARM", alarm);
    if (const std::uint64_t behind = number_of(s, "lock_seconds_behind"); behind >= kLeapAlarmS) {
        line("ALARM",
             fmt::format(
                 "the clocks leapt forward, or all machines were off: locks have not "
                 "counted {}.\n{:<9} `hamster accept-time` asks whether the clocks are right",
                 duration_text(behind), ""));
    }
    if (is_known(s, "recovered_to")) {
        line("RECOVERED",
             fmt::format("to the metadata of {}. Shards that it does not know are kept "
                         "until `hamster recover -drop-unknown`",
                         text_of(s, "recovered_to")));
    }
    if (const std::string held = held_text(s); !held.empty()) line("HELD", held);
    if (const json::value* backup = s.if_contains("metadata_backup");
        backup != nullptr && backup->is_object()) {
        const BackupLine said = backup_line(backup->get_object());
        line(said.name, said.text);
    }
    line("s3", text_of(s, "s3"));
    line("admin", text_of(s, "admin").empty() ? "none" : text_of(s, "admin"));
}

}  // namespace

int run_status(const Args& args, Terminal& terminal) {
    for (;;) {
        auto answer = ask_node(args.at("data-dir"), "GET", "/v1/status", {});
        if (!answer && !args.is_on("watch")) return report_failure(terminal, answer.error());
        if (args.is_on("watch")) terminal.out << "\x1b[H\x1b[2J";
        if (!answer) {
            terminal.out << fmt::format("hamster: {}\n", answer.error().context);
        } else if (args.is_on("json")) {
            terminal.out << json::serialize(*answer) << "\n";
        } else {
            show_status(*answer, terminal);
        }
        terminal.out << std::flush;
        if (!args.is_on("watch")) return kExitOk;
        std::this_thread::sleep_for(kWatchEvery);
    }
}

int run_token(const Args& args, Terminal& terminal) {
    auto ttl = bench::parse_duration(args.at("ttl"));
    if (!ttl) {
        terminal.err << fmt::format("hamster: -ttl: {}\n", ttl.error().context);
        return kExitUsage;
    }
    auto answer = ask_node(args.at("data-dir"), "POST", "/v1/cluster/token",
                           {{"ttl_ms", ttl->count() / 1000}});
    if (!answer) return report_failure(terminal, answer.error());
    terminal.out << (args.is_on("json") ? json::serialize(*answer) : text_of(*answer, "token"))
                 << "\n";
    return kExitOk;
}

int run_can_stop(const Args& args, Terminal& terminal) {
    auto answer =
        ask_node(args.at("data-dir"), "POST", "/v1/cluster/can-stop", {{"node", args.at("node")}});
    if (!answer) return report_failure(terminal, answer.error());
    const bool can_stop = bool_of(*answer, "can_stop");
    if (args.is_on("json")) {
        terminal.out << json::serialize(*answer) << "\n";
    } else {
        terminal.out << (can_stop ? "Yes: the others keep serving.\n"
                                  : fmt::format("No: {}\n", text_of(*answer, "reason")));
        const std::string releases = releases_text(*answer);
        if (!releases.empty()) terminal.out << fmt::format("Releases: {}.\n", releases);
        terminal.out << level_text(*answer);
    }
    return can_stop ? kExitOk : kExitFailed;
}

int run_transfer_leadership(const Args& args, Terminal& terminal) {
    auto answer = ask_node(args.at("data-dir"), "POST", "/v1/cluster/transfer",
                           {{"node", args.value("to").value_or("")}});
    if (!answer) return report_failure(terminal, answer.error());
    terminal.out << (args.is_on("json") ? json::serialize(*answer)
                                        : fmt::format("{} leads now.", text_of(*answer, "leader")))
                 << "\n";
    return kExitOk;
}

int run_remove(const Args& args, Terminal& terminal) {
    const bool is_lost = args.is_on("lost");
    const bool is_forced = args.is_on("force");
    if (is_forced && !is_lost) {
        terminal.err << "hamster: -force goes with -lost: without it there is no question\n";
        return kExitUsage;
    }
    json::object wanted{{"node", args.operands()[0]}, {"lost", is_lost}, {"agreed", is_forced}};
    auto answer = ask_node(args.at("data-dir"), "POST", "/v1/cluster/remove", wanted);
    if (answer && answer->contains("question")) {
        if (!agrees(loss_text(*answer), "-force", terminal)) return kExitFailed;
        wanted["agreed"] = true;
        answer = ask_node(args.at("data-dir"), "POST", "/v1/cluster/remove", wanted);
    }
    if (!answer) return report_failure(terminal, answer.error());
    const std::string_view then =
        is_lost ? "It cannot start again with its data directory."
                : "Stop it, if it runs; its data directory is of no more use.";
    terminal.out << (args.is_on("json") ? json::serialize(*answer)
                                        : fmt::format("{} is no member any more. {}",
                                                      text_of(*answer, "removed"), then))
                 << "\n";
    return kExitOk;
}

}  // namespace hamster::cli
