// kms key and rotate-key: the master keys of encrypted objects.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/progress.h"
#include "cli/shown_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

int change_master_keys(const Args& args, Console& console, const std::string& what) {
    const auto done = ask_node(args.at("data-dir"), "POST", "/v1/master-keys/" + what,
                               json::object{{"name", args.operands()[0]}});
    if (!done) return report_failure(console, done.error());
    console.out << (args.is_on("json") ? "{}\n" : "Done.\n");
    return kExitOk;
}

Result<json::array> keys_of(const Args& args) {
    TRY_ASSIGN(const json::object answer,
               ask_node(args.at("data-dir"), "GET", "/v1/master-keys", {}));
    const json::value* keys = answer.if_contains("keys");
    if (keys != nullptr && keys->is_array()) return keys->get_array();
    return fail(Code::kCorrupt, "the node's answer names no keys");
}

std::string name_of(const json::object& key) {
    const std::string name = text_of(key, "name");
    return name.empty() ? "(the cluster's own)" : shown_text(name);
}

// Until no object needs the old version. Another node goes on if this one stops.
int rotate(const Args& args, Console& console, const std::string& name) {
    const auto begun = ask_node(args.at("data-dir"), "POST", "/v1/master-keys/rotate",
                                json::object{{"name", name}});
    if (!begun) return report_failure(console, begun.error());
    if (args.is_on("no-wait")) {
        console.out << "The new key is in use. `hamster kms key list` shows what still needs the "
                       "old one.\n";
        return kExitOk;
    }
    const auto look = [&name](const Args& given, ProgressLine& line) -> Result<json::object> {
        TRY_ASSIGN(const json::array keys, keys_of(given));
        for (const json::value& value : keys) {
            const json::object& key = value.as_object();
            if (text_of(key, "name") != name) continue;
            const std::uint64_t all = number_of(key, "objects");
            const std::uint64_t waiting = number_of(key, "waiting");
            line.show(fmt::format("{} of {} stored bodies use the new key", all - waiting, all));
            return json::object{{"done", !bool_of(key, "rotating")}, {"objects", all}};
        }
        return fail(Code::kNotFound, "the key is gone");
    };
    const auto done = watch(args, console, look);
    if (!done) return report_failure(console, done.error());
    const std::uint64_t all = number_of(*done, "objects");
    if (args.is_on("json")) {
        console.out << json::serialize(json::object{{"objects", all}}) << "\n";
    } else {
        console.out << fmt::format(
            "The new key is in use everywhere ({} stored bodies), and the old one is deleted.\n",
            all);
    }
    return kExitOk;
}

}  // namespace

int run_kms_create(const Args& args, Console& console) {
    return change_master_keys(args, console, "create");
}
int run_kms_disable(const Args& args, Console& console) {
    return change_master_keys(args, console, "disable");
}
int run_kms_enable(const Args& args, Console& console) {
    return change_master_keys(args, console, "enable");
}
int run_kms_rotate(const Args& args, Console& console) {
    return rotate(args, console, args.operands()[0]);
}
int run_rotate_key(const Args& args, Console& console) { return rotate(args, console, ""); }

int run_kms_list(const Args& args, Console& console) {
    const auto keys = keys_of(args);
    if (!keys) return report_failure(console, keys.error());
    if (args.is_on("json")) {
        console.out << json::serialize(json::object{{"keys", *keys}}) << "\n";
        return kExitOk;
    }
    if (keys->empty()) console.out << "There are no keys yet.\n";
    for (const json::value& value : *keys) {
        const json::object& key = value.as_object();
        std::string text =
            fmt::format("{:<20} {:<8} version {} of {}, for {} stored bodies", name_of(key),
                        bool_of(key, "disabled") ? "disabled" : "ready", number_of(key, "version"),
                        text_of(key, "created"), number_of(key, "objects"));
        if (text_of(key, "kept_by") != "cluster.secret") {
            text += ", protected by the " + shown_text(text_of(key, "kept_by"));
        }
        if (bool_of(key, "rotating")) {
            text += fmt::format("; {} still need the version before", number_of(key, "waiting"));
        }
        console.out << text << "\n";
    }
    return kExitOk;
}

}  // namespace hamster::cli
