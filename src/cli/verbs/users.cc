// user and key: verbs that ask the running node.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <ostream>
#include <utility>

#include "cli/control_client.h"
#include "cli/document_file.h"
#include "cli/json_fields.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

using Show = void (*)(const json::object& answer, Terminal& terminal);

int call(const Args& args, Terminal& terminal, const std::string& method, const std::string& path,
         const json::object& body, Show show) {
    const std::string text = method == "GET" ? std::string() : json::serialize(body);
    auto answer = call_node(args.at("data-dir"), method, path, text);
    if (!answer) return report_failure(terminal, answer.error());
    if (args.is_on("json")) {
        terminal.out << json::serialize(*answer) << "\n";
    } else if (const json::object* object = answer->if_object()) {
        show(*object, terminal);
    }
    return kExitOk;
}

int change(const Args& args, Terminal& terminal, const std::string& path, const std::string& field,
           Show show) {
    return call(args, terminal, "POST", path, {{field, args.operands()[0]}}, show);
}

void show_pair(const json::object& pair, Terminal& terminal) {
    terminal.out << fmt::format(
        "user               {}\naccess_key_id      {}\nsecret_access_key  {}\n"
        "The secret is shown this once; it cannot be read again.\n",
        text_of(pair, "name"), text_of(pair, "access_key_id"), text_of(pair, "secret_access_key"));
}

std::string key_text(const json::object& user, const std::string& id) {
    const json::value* all = user.if_contains("key_limits");
    if (all == nullptr || !all->as_object().contains(id)) return id;
    const json::object& limits = all->at(id).as_object();
    std::vector<std::string> notes;
    if (is_known(limits, "inactive")) notes.emplace_back("inactive");
    if (is_known(limits, "policy")) notes.emplace_back("with a policy");
    if (is_known(limits, "expires")) notes.push_back("until " + text_of(limits, "expires"));
    return fmt::format("{} ({})", id, fmt::join(notes, ", "));
}

void show_users(const json::object& answer, Terminal& terminal) {
    const json::value* users = answer.if_contains("users");
    if (users == nullptr || !users->is_array() || users->get_array().empty()) {
        terminal.out << "There are no users beside root.\n";
        return;
    }
    for (const json::value& value : users->get_array()) {
        const json::object* user = value.if_object();
        if (user == nullptr) continue;
        std::string keys;
        const json::value* ids = user->if_contains("access_key_ids");
        if (ids != nullptr && ids->is_array()) {
            for (const json::value& id : ids->get_array()) {
                if (id.is_string()) keys += " " + key_text(*user, id.get_string().c_str());
            }
        }
        terminal.out << fmt::format("{:<20} {:<9} since {}  keys:{}\n", text_of(*user, "name"),
                                    text_of(*user, "disabled") == "true" ? "disabled" : "enabled",
                                    text_of(*user, "created"), keys.empty() ? " none" : keys);
    }
}

void show_done(const json::object&, Terminal& terminal) { terminal.out << "Done.\n"; }

}  // namespace

int run_user_list(const Args& args, Terminal& terminal) {
    return call(args, terminal, "GET", "/v1/users", {}, show_users);
}
int run_user_create(const Args& args, Terminal& terminal) {
    return change(args, terminal, "/v1/users/create", "name", show_pair);
}
int run_user_disable(const Args& args, Terminal& terminal) {
    return change(args, terminal, "/v1/users/disable", "name", show_done);
}
int run_user_enable(const Args& args, Terminal& terminal) {
    return change(args, terminal, "/v1/users/enable", "name", show_done);
}
int run_user_delete(const Args& args, Terminal& terminal) {
    return change(args, terminal, "/v1/users/delete", "name", show_done);
}
int run_key_create(const Args& args, Terminal& terminal) {
    json::object body{{"name", args.operands()[0]}};
    if (args.was_given("expires")) body["expires"] = args.at("expires");
    if (args.was_given("policy")) {
        const auto policy = read_document(args.at("policy"));
        if (!policy) return report_failure(terminal, policy.error());
        body["policy"] = *policy;
    }
    // A route of its own: a node of an older release would make the key without its limits.
    const char* const path = body.size() > 1 ? "/v1/keys/create-limited" : "/v1/keys/create";
    return call(args, terminal, "POST", path, body, show_pair);
}
int run_key_revoke(const Args& args, Terminal& terminal) {
    return change(args, terminal, "/v1/keys/revoke", "access_key_id", show_done);
}

}  // namespace hamster::cli
