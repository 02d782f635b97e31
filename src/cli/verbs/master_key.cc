// kms key and rotate-key: the master keys of encrypted objects.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/progress.h"
#include "cli/text/shown_text.h"
#include "cli/verbs.h"
#include "keys/key_ring.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

// So many looks a rotation may stand still while a node cannot open the key: a key service that
// fails for a moment is no reason to give up.
constexpr int kMaxLockedLooks = 15;

int change_master_keys(const Args& args, Terminal& terminal, const std::string& what) {
    const auto done = ask_node(args.at("data-dir"), "POST", "/v1/master-keys/" + what,
                               json::object{{"name", args.operands()[0]}});
    if (!done) return report_failure(terminal, done.error());
    terminal.out << (args.is_on("json") ? "{}\n" : "Done.\n");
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

bool is_newest_locked(const json::object& key) {
    return number_of(key, "locked_version") == number_of(key, "version");
}

std::string_view state_of_key(const json::object& key) {
    if (bool_of(key, "disabled")) return "disabled";
    return is_newest_locked(key) ? "locked" : "ready";
}

// What `watch` makes of a key that is being rotated. With "locked" it does not get any further.
class RotationWatch {
  public:
    explicit RotationWatch(bool is_lost) : is_lost_(is_lost) {}
    json::object look(const json::object& key, ProgressLine& line) {
        const std::uint64_t all = number_of(key, "objects");
        const std::uint64_t waiting = number_of(key, "waiting");
        const std::string locked = text_of(key, "locked");
        line.show(fmt::format("{} of {} stored bodies use the new key", all - waiting, all));
        const bool is_hindered = is_lost_ ? is_newest_locked(key) : !locked.empty();
        locked_looks_ = is_hindered && waiting >= waiting_ ? locked_looks_ + 1 : 0;
        waiting_ = waiting;
        const bool is_rest_lost =
            is_lost_ && !is_hindered && waiting > 0 && waiting == number_of(key, "locked_objects");
        const bool is_done = !bool_of(key, "rotating") || is_rest_lost;
        const bool is_stuck = !is_done && locked_looks_ >= kMaxLockedLooks;
        return {{"done", is_done || is_stuck},
                {"objects", all},
                {"waiting", waiting},
                {"locked", is_stuck ? locked : ""}};
    }

  private:
    bool is_lost_;
    std::uint64_t waiting_ = 0;
    int locked_looks_ = 0;
};

// Until no object needs the old version. Another node goes on if this one stops.
int rotate(const Args& args, Terminal& terminal, const std::string& name) {
    const auto begun = ask_node(args.at("data-dir"), "POST", "/v1/master-keys/rotate",
                                json::object{{"name", name}, {"lost", args.is_on("lost")}});
    if (!begun) return report_failure(terminal, begun.error());
    if (args.is_on("no-wait")) {
        terminal.out << "The new key is in use. `hamster kms key list` shows what still needs the "
                        "old one.\n";
        return kExitOk;
    }
    RotationWatch rotation(args.is_on("lost"));
    const auto look = [&](const Args& given, ProgressLine& line) -> Result<json::object> {
        TRY_ASSIGN(const json::array keys, keys_of(given));
        for (const json::value& value : keys) {
            const json::object& key = value.as_object();
            if (text_of(key, "name") == name) return rotation.look(key, line);
        }
        return fail(Code::kNotFound, "the key is gone");
    };
    const auto done = watch(args, terminal, look);
    if (!done) return report_failure(terminal, done.error());
    if (const std::string locked = text_of(*done, "locked"); !locked.empty()) {
        return report_failure(
            terminal, {Code::kPrecondition, fmt::format("the rotation stands still: {}. {}", locked,
                                                        keys::advice_on_locked_key(name))});
    }
    const std::uint64_t all = number_of(*done, "objects");
    const std::uint64_t left = number_of(*done, "waiting");
    if (args.is_on("json")) {
        terminal.out << json::serialize(json::object{{"objects", all}, {"locked_objects", left}})
                     << "\n";
    } else if (left > 0) {
        terminal.out << fmt::format(
            "The new key is in use. {} stored bodies need the lost one: `hamster objects -lost` "
            "lists them.\nNothing is deleted. If the key turns up, start all nodes with "
            "-old-master-key.\n",
            left);
    } else {
        terminal.out << fmt::format(
            "The new key is in use everywhere ({} stored bodies), and the old one is deleted.\n",
            all);
    }
    return kExitOk;
}

}  // namespace

int run_kms_create(const Args& args, Terminal& terminal) {
    return change_master_keys(args, terminal, "create");
}
int run_kms_disable(const Args& args, Terminal& terminal) {
    return change_master_keys(args, terminal, "disable");
}
int run_kms_enable(const Args& args, Terminal& terminal) {
    return change_master_keys(args, terminal, "enable");
}
int run_kms_rotate(const Args& args, Terminal& terminal) {
    return rotate(args, terminal, args.operands()[0]);
}
int run_rotate_key(const Args& args, Terminal& terminal) { return rotate(args, terminal, ""); }

int run_kms_list(const Args& args, Terminal& terminal) {
    const auto keys = keys_of(args);
    if (!keys) return report_failure(terminal, keys.error());
    if (args.is_on("json")) {
        terminal.out << json::serialize(json::object{{"keys", *keys}}) << "\n";
        return kExitOk;
    }
    if (keys->empty()) terminal.out << "There are no keys yet.\n";
    for (const json::value& value : *keys) {
        const json::object& key = value.as_object();
        std::string text = fmt::format("{:<20} {:<8} version {} of {}, for {} stored bodies",
                                       name_of(key), state_of_key(key), number_of(key, "version"),
                                       text_of(key, "created"), number_of(key, "objects"));
        if (text_of(key, "kept_by") != "cluster.secret") {
            text += ", protected by the " + shown_text(text_of(key, "kept_by"));
        }
        if (bool_of(key, "rotating")) {
            text += fmt::format("; {} still need the version before", number_of(key, "waiting"));
        }
        if (bool_of(key, "needs_old_master_key")) text += "; needs -old-master-key";
        if (const std::string locked = text_of(key, "locked"); !locked.empty()) {
            text += fmt::format("\n    LOCKED for {} stored bodies: {}",
                                number_of(key, "locked_objects"), shown_text(locked));
        }
        terminal.out << text << "\n";
    }
    return kExitOk;
}

}  // namespace hamster::cli
