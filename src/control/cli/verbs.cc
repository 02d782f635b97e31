#include "cli/verbs.h"

#include <deque>
#include <vector>

namespace hamster::cli {

namespace {

// Returns the subcommand's flags. One that takes -data-dir also gets -config and, where it can work
// remotely, -endpoint and -endpoint-ca.
std::vector<Flag> all_flags(const Verb& verb) {
    std::vector<Flag> flags;
    for (const Flag& flag : verb.flags) {
        flags.push_back(flag);
        if (flag.name != kLocalNode.name) continue;
        const bool has_choice = !flag.required && verb.role == Role::kPlain;
        if (has_choice) flags.insert(flags.end(), {kEndpoint, kEndpointCa});
        flags.push_back(kConfig);
    }
    return flags;
}

}  // namespace

std::span<const Verb> verbs() {
    static std::deque<std::vector<Flag>> flags;
    static const std::vector<Verb> all = [] {
        std::vector<Verb> rows;
        for (const std::span<const Verb> some :
             {node_verbs(),           config_verbs(),       health_verbs(),
              token_verbs(),          scrub_verbs(),        disk_verbs(),
              status_verbs(),         alert_verbs(),        top_verbs(),
              metrics_verbs(),        jobs_verbs(),         trace_verbs(),
              report_verbs(),         objects_verbs(),      loss_verbs(),
              retention_verbs(),      events_verbs(),       audit_verbs(),
              audit_reads_verbs(),    audit_export_verbs(), audit_verify_verbs(),
              protect_verbs(),        restore_verbs(),      webhook_verbs(),
              import_verbs(),         backup_plan_verbs(),  remote_verbs(),
              replication_verbs(),    backup_verbs(),       maintenance_verbs(),
              backup_restore_verbs(), layout_verbs(),       recover_verbs(),
              user_verbs(),           usage_verbs(),        kms_verbs(),
              access_verbs(),         settings_verbs(),     compress_verbs(),
              encrypt_verbs(),        rotate_key_verbs(),   rotation_verbs(),
              minio_verbs(),          bench_verbs(),        about_verbs(),
              site_verbs(),           site_consent_verbs(), confirm_move_verbs(),
              history_verbs(),        plan_verbs(),         export_verbs(),
              apply_verbs(),          publish_verbs(),      bucket_verbs(),
              repair_verbs()}) {
            rows.insert(rows.end(), some.begin(), some.end());
        }
        for (Verb& verb : rows) verb.flags = flags.emplace_back(all_flags(verb));
        return rows;
    }();
    return all;
}

}  // namespace hamster::cli
