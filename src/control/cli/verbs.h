// The table of all subcommands of `hamster` (each a `Verb`, see args.h), and the flags that many of
// them share. Dispatch, help and shell completion are generated from it. Each file in verbs/
// defines some rows, with their flags and the functions that run them. plain_verb.h
// shows the shortest form of a row.
#pragma once

#include <span>

#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

std::span<const Verb> verbs();

// For a subcommand that works on the data directory itself, or calls an operation that only the
// node's local control socket offers (kControlSocketOnly).
inline constexpr Flag kDataDir{"data-dir", "DIR", "the node's data directory", "", true};
// For every other subcommand that calls a node. verbs() adds -endpoint and -endpoint-ca after it.
inline constexpr Flag kLocalNode{"data-dir", "DIR", "the data directory of a node on this machine",
                                 ""};
inline constexpr Flag kEndpoint{
    "endpoint", "URL", "or the address of its console; needs a key pair in the environment", ""};
inline constexpr Flag kEndpointCa{"endpoint-ca", "FILE",
                                  "with https: the CA, if the system lacks it", ""};
// verbs() adds it to each subcommand that has -data-dir.
inline constexpr Flag kConfig{
    "config", "FILE", "the node's file of settings, or `none`. Else /etc/hamster/hamster.conf", ""};
inline constexpr Flag kJson{"json", "", "print JSON", ""};
inline constexpr Flag kNoWait{"no-wait", "", "start in the background", ""};
inline constexpr Flag kClientFlags[] = {kLocalNode, kJson};

// Returns the flags of `serve` except -config. Each of them is a setting.
std::span<const Flag> serve_flags();

std::span<const Verb> about_verbs();
std::span<const Verb> access_verbs();
std::span<const Verb> apply_verbs();
std::span<const Verb> audit_verbs();
std::span<const Verb> audit_reads_verbs();
std::span<const Verb> compress_verbs();
std::span<const Verb> protect_verbs();
std::span<const Verb> audit_export_verbs();
std::span<const Verb> audit_verify_verbs();
std::span<const Verb> backup_plan_verbs();
std::span<const Verb> backup_verbs();
std::span<const Verb> bench_verbs();
std::span<const Verb> config_verbs();
std::span<const Verb> encrypt_verbs();
std::span<const Verb> events_verbs();
std::span<const Verb> export_verbs();
std::span<const Verb> health_verbs();
std::span<const Verb> import_verbs();
std::span<const Verb> kms_verbs();
std::span<const Verb> layout_verbs();
std::span<const Verb> loss_verbs();
std::span<const Verb> maintenance_verbs();
std::span<const Verb> jobs_verbs();
std::span<const Verb> trace_verbs();
std::span<const Verb> report_verbs();
std::span<const Verb> metrics_verbs();
std::span<const Verb> minio_verbs();
std::span<const Verb> node_verbs();
std::span<const Verb> objects_verbs();
std::span<const Verb> plan_verbs();
std::span<const Verb> recover_verbs();
std::span<const Verb> repair_verbs();
std::span<const Verb> publish_verbs();
std::span<const Verb> bucket_verbs();
std::span<const Verb> restore_verbs();
std::span<const Verb> backup_restore_verbs();
std::span<const Verb> retention_verbs();
std::span<const Verb> rotate_key_verbs();
std::span<const Verb> rotation_verbs();
std::span<const Verb> scrub_verbs();
std::span<const Verb> disk_verbs();
std::span<const Verb> confirm_move_verbs();
std::span<const Verb> history_verbs();
std::span<const Verb> settings_verbs();
std::span<const Verb> site_verbs();
std::span<const Verb> site_consent_verbs();
std::span<const Verb> status_verbs();
std::span<const Verb> token_verbs();
std::span<const Verb> top_verbs();
std::span<const Verb> usage_verbs();
std::span<const Verb> user_verbs();
std::span<const Verb> webhook_verbs();
std::span<const Verb> alert_verbs();
std::span<const Verb> remote_verbs();
std::span<const Verb> replication_verbs();

}  // namespace hamster::cli
