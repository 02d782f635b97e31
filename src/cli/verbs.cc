#include "cli/verbs.h"

#include <deque>
#include <vector>

namespace hamster::cli {

namespace {

constexpr Flag kEndpoint{"endpoint", "URL",
                         "or the address of its console; needs a key pair in the environment", ""};
constexpr Flag kEndpointCa{"endpoint-ca", "FILE", "with https: the CA, if the system lacks it", ""};

std::vector<Flag> with_endpoint(std::span<const Flag> listed) {
    std::vector<Flag> flags;
    for (const Flag& flag : listed) {
        flags.push_back(flag);
        if (flag.name != kAskedNode.name || flag.required) continue;
        flags.insert(flags.end(), {kEndpoint, kEndpointCa});
    }
    return flags;
}

}  // namespace

std::span<const Verb> verbs() {
    static std::deque<std::vector<Flag>> flags;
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
        for (Verb& verb : rows) verb.flags = flags.emplace_back(with_endpoint(verb.flags));
        return rows;
    }();
    return all;
}

}  // namespace hamster::cli
