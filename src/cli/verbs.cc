#include "cli/verbs.h"

#include <vector>

namespace hamster::cli {

std::span<const Verb> verbs() {
    static const std::vector<Verb> all = [] {
        std::vector<Verb> rows;
        for (const std::span<const Verb> some :
             {node_verbs(),       token_verbs(),     scrub_verbs(),    accept_disk_verbs(),
              status_verbs(),     top_verbs(),       metrics_verbs(),  objects_verbs(),
              loss_verbs(),       retention_verbs(), backup_verbs(),   maintenance_verbs(),
              layout_verbs(),     recover_verbs(),   user_verbs(),     usage_verbs(),
              kms_verbs(),        access_verbs(),    settings_verbs(), encrypt_verbs(),
              rotate_key_verbs(), rotation_verbs(),  bench_verbs(),    about_verbs()}) {
            rows.insert(rows.end(), some.begin(), some.end());
        }
        return rows;
    }();
    return all;
}

}  // namespace hamster::cli
