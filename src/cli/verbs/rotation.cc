// rotate-secret and rotate-ca: the cluster gets another secret, or another CA.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <ostream>
#include <string>
#include <vector>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/progress.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

struct RotationWords {
    std::string_view verb;
    std::string_view what;
    std::string_view begun;
    std::string_view done;
};

constexpr RotationWords kSecretWords{
    "rotate-secret", "secret",
    "The cluster gets a new secret. `hamster status` shows it if a node is missing.\n",
    "The new cluster secret is in use, and the old one opens nothing any more.\n"
    "Now replace your safe copy of cluster.secret with the file in this data directory.\n"};
constexpr RotationWords kCaWords{
    "rotate-ca", "ca",
    "The nodes get new certificates. `hamster status` shows it if a node is missing.\n",
    "All nodes have new certificates, and the old ones are refused.\n"
    "Tokens for new nodes that were made before are refused, too.\n"};

std::string progress_of(const json::object& rotation) {
    std::vector<std::string> nodes;
    const json::value* waits = rotation.if_contains("waits_for");
    if (waits != nullptr && waits->is_array()) {
        for (const json::value& one : waits->get_array()) {
            if (one.is_string()) nodes.emplace_back(one.get_string());
        }
    }
    if (!nodes.empty()) return fmt::format("waiting for {}", fmt::join(nodes, "; "));
    return fmt::format("{} secrets are encrypted anew", number_of(rotation, "resealed"));
}

// The cluster goes on with it if this is interrupted.
int rotate_whole(const Args& args, Terminal& terminal, const RotationWords& words) {
    const auto begun = ask_node(args.at("data-dir"), "POST", "/v1/" + std::string(words.verb), {});
    if (!begun) return report_failure(terminal, begun.error());
    if (args.is_on("no-wait")) {
        terminal.out << (args.is_on("json") ? "{}\n" : words.begun);
        return kExitOk;
    }
    const auto look = [&words](const Args& given, ProgressLine& line) -> Result<json::object> {
        TRY_ASSIGN(const json::object rotation,
                   ask_node(given.at("data-dir"), "GET", "/v1/rotation", {}));
        const bool is_over = text_of(rotation, "what") != words.what;
        if (!is_over) line.show(progress_of(rotation));
        return json::object{{"done", is_over}};
    };
    const auto done = watch(args, terminal, look);
    if (!done) return report_failure(terminal, done.error());
    terminal.out << (args.is_on("json") ? "{}\n" : words.done);
    return kExitOk;
}

}  // namespace

int run_rotate_secret(const Args& args, Terminal& terminal) {
    return rotate_whole(args, terminal, kSecretWords);
}
int run_rotate_ca(const Args& args, Terminal& terminal) {
    return rotate_whole(args, terminal, kCaWords);
}

}  // namespace hamster::cli
