// settings: what holds for the whole cluster.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

int show_settings(const Args& args, Terminal& terminal, const Result<json::object>& settings) {
    if (!settings) return report_failure(terminal, settings.error());
    if (args.is_on("json")) {
        terminal.out << json::serialize(*settings) << "\n";
        return kExitOk;
    }
    for (const auto& [name, value] : *settings) {
        if (value.is_string()) {
            terminal.out << fmt::format("{:<26} {}\n", std::string_view(name),
                                        std::string_view(value.get_string()));
        }
    }
    return kExitOk;
}

}  // namespace

int run_settings_show(const Args& args, Terminal& terminal) {
    return show_settings(args, terminal, ask_node(args.at("data-dir"), "GET", "/v1/settings", {}));
}

int run_settings_set(const Args& args, Terminal& terminal) {
    const json::object body{{"name", args.operands()[0]}, {"value", args.operands()[1]}};
    return show_settings(args, terminal,
                         ask_node(args.at("data-dir"), "POST", "/v1/settings/set", body));
}

}  // namespace hamster::cli
