#include "cli/subjects.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <string>

#include "base/ascii_case.h"
#include "base/assert.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace {

constexpr Example kDailyExamples[] = {
    {"status"},
    {"repair"},
    {"alert add phone https://ntfy.sh/YOUR_TOPIC"},
    {"alert list"},
    {"alert test"},
    {"alert remove phone"},
    {"jobs"},
    {"top"},
    {"trace -slower-than 1s", "See slow requests as they end"},
    {"usage -bucket photos"},
    {"metrics -history 6h"},
};

constexpr Example kBucketsExamples[] = {
    {"bucket create backups -user restic"},
    {"bucket create records -object-lock", "Make one whose versions can be locked"},
    {"bucket list"},
    {"bucket show backups"},
    {"bucket expect backups 26h"},
    {"bucket delete scratch"},
};

constexpr Example kUsersExamples[] = {
    {"user create app"},
    {"policy attach app readonly", "Let this user read all buckets instead"},
    {"key create app -expires 2035-01-01"},
    {"key list -user app"},
    {"key rename ACCESS_KEY_ID backups"},
    {"key delete ACCESS_KEY_ID"},
    {"user list"},
    {"user disable app"},
    {"user enable app"},
    {"user delete app"},
    {"quota set bucket photos -bytes 500GiB"},
    {"quota set user app -bytes 2TiB -requests-per-second 200"},
    {"quota list"},
    {"quota clear bucket photos"},
    {"quota clear user app"},
};

constexpr Example kAccessExamples[] = {
    {"policy list"},
    {"policy show readonly"},
    {"policy create read-photos read-photos.json"},
    {"policy attach ada read-photos"},
    {"policy test -user ada -action s3:GetObject -resource photos/cat.jpg"},
    {"trace -user ada -status errors"},
    {"policy detach ada read-photos"},
    {"policy delete read-photos"},
    {"group list"},
    {"group create staff"},
    {"group add staff ada"},
    {"group attach staff readwrite"},
    {"group detach staff readwrite"},
    {"group remove staff ada"},
    {"group delete staff"},
    {"oidc list"},
    {"oidc add https://login.example.com -audience hamster"},
    {"oidc remove https://login.example.com"},
    {"publish blog -error-document 404.html"},
};

constexpr Example kUndoExamples[] = {
    {"audit -bucket photos -kind delete -since yesterday", "Find out what was deleted, and when"},
    {"protect photos -days 30"},
    {"restore photos -to yesterday -dry-run", "See what a restore would change"},
    {"restore photos -to yesterday"},
    {"restore photos -to 2h -prefix 2026/", "Undo the last two hours in one folder"},
    {"restore photos -watch", "See how far the restore is"},
    {"restore photos -stop", "Stop it"},
    {"erase photos -key cat.jpg"},
    {"backup-metadata metadata.backup"},
};

constexpr Example kBackupExamples[] = {
    {"backup add usb -to /mnt/usb/hamster -password-file password"},
    {"backup run usb"},
    {"backup status"},
    {"backup list usb"},
    {"backup verify usb"},
    {"backup stop usb"},
    {"backup forget usb -snapshot 234b5a21"},
    {"backup set usb -every 6h"},
    {"backup prepare usb"},
    {"backup remove usb"},
    {"backup restore -from /mnt/usb/hamster -password-file password"},
    {"backup find usb docs/offer"},
};

constexpr Example kSiteExamples[] = {
    {"site pair https://s3.far.example.com"},
    {"site pair -token TOKEN", "Then, at that site, with the token that was printed"},
    {"site status"},
    {"site verify"},
    {"site leave-out scratch"},
    {"site set -bytes-per-second 20MiB"},
    {"site consent"},
    {"site allow records -unlocks"},
    {"site hand-over"},
    {"site promote -pair https://s3.example.com"},
    {"site only-here"},
    {"site unpair"},
};

constexpr Example kReplicationExamples[] = {
    {"replication status"},
    {"jobs", "See what a copy waits for, and how long it still takes"},
    {"replication accept photos"},
    {"remote add far https://s3.far.example.com"},
    {"replication add photos far"},
    {"replication verify photos"},
    {"replication skip photos -key cat.jpg"},
    {"replication remove photos far"},
    {"remote list"},
    {"remote set far -bytes-per-second 20MiB"},
    {"remote remove far"},
};

constexpr Example kClusterExamples[] = {
    {"token"},
    {"token list"},
    {"token delete TOKEN_ID"},
    {"join -data-dir ./data -listen 10.0.0.4:7946 -token TOKEN"},
    {"serve -data-dir ./data", "Start the new node, with the same key pair of root as the others"},
    {"join -listen 10.0.0.5:7946 -token TOKEN -replaces n3", "Replace a node by a new one"},
    {"can-stop -node n2"},
    {"drain n3 -wait"},
    {"undrain n3"},
    {"remove n3"},
    {"optimize"},
    {"set-profile 4+2"},
    {"transfer-leadership -to n2"},
    {"hold-level"},
};

constexpr Example kDisksExamples[] = {
    {"disk list"},
    {"disk add /mnt/disk5"},
    {"disk replace n1/d3 /mnt/disk6"},
    {"disk drain n1/d2"},
    {"disk undrain n1/d2"},
    {"disk remove n1/d2"},
    {"plan 4TB,4TB,8TB,16TB"},
};

constexpr Example kAuditExamples[] = {
    {"audit -bucket photos -key cat.jpg"},     {"audit reads patients on"},
    {"audit export set audit-log -retain 1y"}, {"audit export"},
    {"audit export -off", "End the export"},   {"audit verify ./audit -public-key KEY"},
    {"retention report records -csv"},
};

constexpr Example kEventsExamples[] = {
    {"events -bucket photos -from now -watch"},
    {"webhook add thumbs https://app.example.com/s3 -sign"},
    {"webhook test thumbs"},
    {"webhook list"},
    {"webhook set thumbs -url https://new.example.com/s3"},
    {"webhook skip thumbs -event 1042"},
    {"webhook remove thumbs"},
};

constexpr Example kImportExamples[] = {
    {"import -from https://old.example.com:9000"},
    {"import status -watch"},
    {"import set -bytes-per-second 20MiB"},
    {"import -stop", "Stop the import; what is copied stays"},
    {"import report"},
    {"import list"},
    {"import wake photos"},
};

constexpr Example kEncryptionExamples[] = {
    {"encrypt -existing"},      {"rotate-key"},
    {"kms key create payroll"}, {"kms key list"},
    {"kms key rotate payroll"}, {"kms key disable payroll"},
    {"kms key enable payroll"}, {"rotate-secret"},
};

constexpr Example kSetupExamples[] = {
    {"init -data-dir ./data"},
    {"serve -data-dir ./data"},
    {"serve -s3 :9000 -tls-cert cert.pem -tls-key key.pem", "Serve other machines, with TLS"},
    {"config check"},
    {"export"},
    {"apply store.yaml -dry-run"},
    {"settings show"},
    {"settings set block-public-access on"},
    {"compress logs on"},
    {"health"},
    {"server /data --console-address :9001"},
};

constexpr Example kTroubleExamples[] = {
    {"repair", "Begin here. It finds and takes the steps, and asks before any loss"},
    {"repair -dry-run", "See its plan first"},
    {"report"},
    {"objects -lost"},
    {"scrub"},
    {"put-back ./cat.jpg -bucket photos -key cat.jpg -version-id null"},
    {"accept-loss -bucket photos -key cat.jpg -version-id null"},
    {"recover -from metadata.backup"},
    {"history"},
    {"confirm-move"},
    {"retention release records"},
    {"accept-disk"},
    {"accept-time"},
};

constexpr Example kToolsExamples[] = {
    {"bench put -size 1MiB"}, {"version"}, {"completion bash"}, {"manual"}, {"openapi"},
};

constexpr Subject kSubjects[] = {
    {"daily", "See whether all is well; get alerts when it is not", kDailyExamples},
    {"bucket", "Create a bucket for an application; list and delete buckets", kBucketsExamples},
    {"users", "Give an application or a person a key; set quotas", kUsersExamples,
     "Give each application a user of its own. A new user may make buckets, and use\n"
     "those. For other buckets it needs a policy: see `hamster help access`.\n"},
    {"access", "Give permissions; set up groups, single sign-on, websites", kAccessExamples},
    {"undo", "Undo deletes and overwrites; back up the metadata", kUndoExamples,
     "A restore undoes all changes since a moment, new uploads too. It removes no\n"
     "version, so you can undo it. `yesterday` is the start of that day, in UTC.\n"},
    {"backup", "Back up the store to a disk or a bucket; restore it", kBackupExamples,
     "The password alone gets everything back, and without it nothing comes back.\n"},
    {"site", "Keep a second site ready for a failover; switch to it", kSiteExamples,
     "If the first site is lost, run `site promote` at the second.\n"},
    {"replication", "Copy a bucket to another store; see why a copy is behind",
     kReplicationExamples,
     "To begin, run `replication accept` at the other Hamster. Then run `remote add`\n"
     "here, with the key pair that it printed, and `replication add`.\n"},
    {"disks", "Use several disks; add, replace or remove one", kDisksExamples,
     "A new node takes several disks at once: `serve -init -data-dir A -disks B,C,D`.\n"},
    {"cluster", "Add a node; stop, upgrade, replace or remove one", kClusterExamples,
     "To add a node, run `token` on a member, then `join` and `serve` on the new\n"
     "machine. All nodes must reach each other at the addresses of their -listen.\n"},
    {"audit", "Find out who did what; show auditors logs and locks", kAuditExamples},
    {"events", "Send notifications of changes to other programs", kEventsExamples},
    {"import", "Migrate from MinIO or another S3 store", kImportExamples},
    {"encryption", "Encrypt objects; rotate encryption keys and certificates", kEncryptionExamples},
    {"setup", "Start and configure a node", kSetupExamples},
    {"trouble", "Report a bug; take the single steps of `repair`", kTroubleExamples,
     "Most commands below are the single steps of `hamster repair`, which prints each\n"
     "as it runs it. You need them only in scripts and in special cases.\n",
     false},
    {"tools", "Run a benchmark; print the version or the man page", kToolsExamples},
};

// The words of the subcommand, with the placeholders of all that it requires.
std::string default_example(const Verb& verb) {
    std::string line(verb.path);
    for (const std::string_view operand : split_words(verb.operands)) {
        if (!operand.starts_with('[')) line += fmt::format(" {}", operand);
    }
    for (const Flag& flag : verb.flags) {
        if (!flag.required || flag.name == kDataDir.name) continue;
        line += fmt::format(" -{} {}", flag.name, flag.value);
    }
    return line;
}

// Returns kSubjects with a default example for each subcommand that they do not list.
std::vector<Subject> complete_subjects() {
    static std::deque<std::string> lines;
    static std::deque<std::vector<Example>> examples;
    std::vector<Subject> all(std::begin(kSubjects), std::end(kSubjects));
    std::vector<const Verb*> listed;
    for (const Subject& subject : all) {
        for (const Verb* verb : verbs_of(subject)) listed.push_back(verb);
    }
    const Verb* const end = std::to_address(verbs().end());
    for (Subject& subject : all) {
        std::vector<Example>& own = examples.emplace_back();
        for (const Example& example : subject.examples) {
            own.push_back(example);
            if (!example.purpose.empty()) continue;
            // An unlisted subcommand joins the subject of the listed subcommand before it in the
            // table.
            for (const Verb* next = &verb_of(example) + 1;
                 next != end && !std::ranges::contains(listed, next); ++next) {
                own.push_back({lines.emplace_back(default_example(*next))});
            }
        }
        subject.examples = own;
    }
    return all;
}

// Scores how well the subject matches the words that begin with `stem`.
int weight_in(const Subject& subject, std::string_view stem) {
    const auto is_in = [stem](std::string_view text) {
        return (" " + base::lower_case(text)).contains(fmt::format(" {}", stem));
    };
    if (is_in(subject.name) || closest(stem, {&subject.name, 1})) return 100;
    int weight = is_in(subject.title) ? 10 : 0;
    for (const Example& example : subject.examples) {
        const Verb& verb = verb_of(example);
        weight += is_in(verb.path) || is_in(verb.summary) || is_in(example.purpose) ? 1 : 0;
    }
    return weight;
}

}  // namespace

std::span<const Subject> subjects() {
    static const std::vector<Subject> all = complete_subjects();
    return all;
}

const Subject* find_subject(std::string_view name) {
    const std::span<const Subject> all = subjects();
    const auto found = std::ranges::find(all, name, &Subject::name);
    return found == all.end() ? nullptr : &*found;
}

const Verb& verb_of(const Example& example) {
    const auto words = split_words(example.line);
    const auto match = find_verb(verbs(), std::vector<std::string>(words.begin(), words.end()));
    HAMSTER_ASSERT(match.has_value(), example.line);
    return *match->verb;
}

std::vector<const Verb*> verbs_of(const Subject& subject) {
    std::vector<const Verb*> own;
    for (const Example& example : subject.examples) {
        if (example.purpose.empty()) own.push_back(&verb_of(example));
    }
    return own;
}

const Subject* subject_about(std::span<const std::string> words) {
    constexpr std::size_t kShortestStem = 3;
    std::string typed = base::lower_case(fmt::format("{}", fmt::join(words, " ")));
    std::ranges::replace(typed, '-', ' ');
    const Subject* best = nullptr;
    int most = 0;
    for (const Subject& subject : subjects()) {
        int weight = 0;
        for (std::string_view stem : split_words(typed)) {
            if (stem.size() > kShortestStem && stem.ends_with('s')) stem.remove_suffix(1);
            if (stem.size() >= kShortestStem) weight += weight_in(subject, stem);
        }
        if (weight > most) best = &subject;
        most = std::max(most, weight);
    }
    return best;
}

}  // namespace hamster::cli
