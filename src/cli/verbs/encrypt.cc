// encrypt: all objects of the cluster, the new ones and those that are there.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/progress.h"
#include "cli/text/backup_text.h"
#include "cli/text/layout_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

Result<json::object> ask_encryption(const Args& args, const std::string& what) {
    return ask_node(args.at("data-dir"), "POST", "/v1/encryption", json::object{{"do", what}});
}

int show_encryption(const Args& args, Terminal& terminal, const json::object& answer,
                    const std::string& text) {
    terminal.out << (args.is_on("json") ? json::serialize(answer) : text) << "\n";
    return kExitOk;
}

Result<json::object> look(const Args& args, ProgressLine& line) {
    TRY_ASSIGN(json::object now, ask_encryption(args, "look"));
    if (!bool_of(now, "running")) {
        now["done"] = true;
        return now;
    }
    line.show(progress_text(number_of(now, "bytes_at_start"), number_of(now, "bytes_left")));
    return now;
}

int show_encrypted(const Args& args, Terminal& terminal, const json::object& now) {
    if (number_of(now, "blobs_left") == 0) {
        return show_encryption(args, terminal, now, "All objects are encrypted.");
    }
    if (args.is_on("json")) terminal.out << json::serialize(now) << "\n";
    terminal.err << fmt::format("hamster: it was ended before all were encrypted: {} are left\n",
                                bytes_text(number_of(now, "bytes_left")));
    return kExitFailed;
}

int encrypt_existing(const Args& args, Terminal& terminal) {
    const auto begun = ask_encryption(args, "existing");
    if (!begun) return report_failure(terminal, begun.error());
    if (number_of(*begun, "blobs_left") + number_of(*begun, "bytes_at_start") > 0) {
        terminal.err << kOutdatesBackups;
    }
    if (number_of(*begun, "blobs_left") == 0) return show_encrypted(args, terminal, *begun);
    if (args.is_on("no-wait")) {
        return show_encryption(
            args, terminal, *begun,
            fmt::format("New objects are encrypted from now on. {} in older ones follow: "
                        "`hamster status` shows how far it is.",
                        bytes_text(number_of(*begun, "bytes_left"))));
    }
    const auto done = watch(args, terminal, look);
    if (!done) return report_failure(terminal, done.error());
    return show_encrypted(args, terminal, *done);
}

}  // namespace

int run_encrypt(const Args& args, Terminal& terminal) {
    if (static_cast<int>(args.is_on("off")) + static_cast<int>(args.is_on("stop")) +
            static_cast<int>(args.is_on("existing")) >
        1) {
        terminal.err << "hamster: give one of -existing, -stop and -off\n";
        return kExitUsage;
    }
    if (args.is_on("existing")) return encrypt_existing(args, terminal);
    const bool is_off = args.is_on("off");
    const bool stops = args.is_on("stop");
    const auto answer = ask_encryption(args, is_off ? "off" : stops ? "stop" : "on");
    if (!answer) return report_failure(terminal, answer.error());
    return show_encryption(
        args, terminal, *answer,
        is_off  ? "New objects are encrypted only if a client or a bucket asks for it."
        : stops ? "No more older objects are encrypted. Those that are stay so."
                : "New objects are encrypted from now on. To encrypt older ones, too: "
                  "hamster encrypt -existing");
}

}  // namespace hamster::cli
