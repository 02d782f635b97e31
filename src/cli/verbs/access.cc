// policy, group and oidc: who may do what.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <ostream>
#include <sstream>
#include <string>

#include "cli/control_client.h"
#include "cli/document_file.h"
#include "cli/json_fields.h"
#include "cli/text/shown_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

using FieldNames = std::initializer_list<const char*>;

// The first operands go into `body`, under these names.
int change_access(const Args& args, Terminal& terminal, const std::string& what,
                  FieldNames operands, json::object body = {}) {
    std::size_t next = 0;
    for (const char* name : operands) body[name] = args.operands()[next++];
    const auto answer = ask_node(args.at("data-dir"), "POST", "/v1/" + what, body);
    if (!answer) return report_failure(terminal, answer.error());
    const std::string note = is_known(*answer, "note") ? " " + text_of(*answer, "note") : "";
    terminal.out << (args.is_on("json") ? json::serialize(*answer) : "Done." + note) << "\n";
    return kExitOk;
}

std::string column_text(const json::object& row, const char* name) {
    const json::array* list = row.at(name).if_array();
    if (list == nullptr) return " " + text_of(row, name);
    std::string out;
    for (const json::value& one : *list) out += " " + shown_text(std::string(one.as_string()));
    return out;
}

int list_access(const Args& args, Terminal& terminal, const std::string& what, FieldNames columns) {
    const auto answer = ask_node(args.at("data-dir"), "GET", "/v1/" + what, {});
    if (!answer) return report_failure(terminal, answer.error());
    if (args.is_on("json")) {
        terminal.out << json::serialize(*answer) << "\n";
        return kExitOk;
    }
    const json::array& rows = answer->at(what).as_array();
    if (rows.empty()) terminal.out << "There are no " << what << ".\n";
    for (const json::value& row : rows) {
        std::string rest;
        for (const char* name : columns) {
            const std::string text = column_text(row.as_object(), name);
            if (!text.empty()) rest += fmt::format("  {}:{}", name, text);
        }
        terminal.out << fmt::format("{:<{}}{}\n", text_of(row.as_object(), "name"),
                                    rest.empty() ? 0 : 24, rest);
    }
    return kExitOk;
}

std::vector<std::string> between_commas(const std::string& text) {
    std::vector<std::string> out;
    std::istringstream parts(text);
    for (std::string part; std::getline(parts >> std::ws, part, ',');) out.push_back(part);
    return out;
}

}  // namespace

int run_policy_list(const Args& args, Terminal& terminal) {
    return list_access(args, terminal, "policies", {"users", "groups", "roles"});
}
int run_group_list(const Args& args, Terminal& terminal) {
    return list_access(args, terminal, "groups", {"users", "policies"});
}
int run_oidc_list(const Args& args, Terminal& terminal) {
    return list_access(args, terminal, "providers", {"audiences", "approved", "keys"});
}

int run_policy_show(const Args& args, Terminal& terminal) {
    const auto answer = ask_node(args.at("data-dir"), "GET", "/v1/policies", {});
    if (!answer) return report_failure(terminal, answer.error());
    for (const json::value& value : answer->at("policies").as_array()) {
        const json::object& policy = value.as_object();
        if (text_of(policy, "name") != args.operands()[0]) continue;
        terminal.out << (args.is_on("json") ? json::serialize(policy) : text_of(policy, "document"))
                     << "\n";
        return kExitOk;
    }
    return report_failure(terminal, {Code::kNotFound, "there is no such policy"});
}

int run_policy_create(const Args& args, Terminal& terminal) {
    const auto text = read_document(args.operands()[1]);
    if (!text) return report_failure(terminal, text.error());
    return change_access(args, terminal, "policies/put", {"name"}, {{"document", *text}});
}

int run_oidc_add(const Args& args, Terminal& terminal) {
    const auto keys = args.was_given("keys") ? read_document(args.at("keys")) : std::string();
    if (!keys) return report_failure(terminal, keys.error());
    const std::vector<std::string> audiences = between_commas(args.at("audience"));
    return change_access(
        args, terminal, "providers/put", {"name"},
        {{"audiences", json::array(audiences.begin(), audiences.end())}, {"keys", *keys}});
}

int run_policy_delete(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "policies/delete", {"name"});
}
int run_policy_attach(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "policies/attach", {"user", "name"});
}
int run_policy_detach(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "policies/detach", {"user", "name"});
}
int run_group_create(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "groups/create", {"name"});
}
int run_group_delete(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "groups/delete", {"name"});
}
int run_group_add(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "groups/add", {"name", "user"});
}
int run_group_remove(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "groups/remove", {"name", "user"});
}
int run_group_attach(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "policies/attach", {"group", "name"});
}
int run_group_detach(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "policies/detach", {"group", "name"});
}
int run_oidc_remove(const Args& args, Terminal& terminal) {
    return change_access(args, terminal, "providers/delete", {"name"});
}

int run_policy_test(const Args& args, Terminal& terminal) {
    json::array context;
    for (const std::string& fact : between_commas(args.value("context").value_or(""))) {
        const std::size_t equals = fact.find('=');
        if (equals == std::string::npos) {
            return report_error(terminal, {Code::kInvalid, "-context is KEY=VALUE,KEY=VALUE"},
                                kExitUsage);
        }
        context.push_back(json::array{fact.substr(0, equals), fact.substr(equals + 1)});
    }
    const auto answer = ask_node(args.at("data-dir"), "POST", "/v1/policies/test",
                                 {{"user", args.at("user")},
                                  {"action", args.at("action")},
                                  {"resource", args.at("resource")},
                                  {"context", context}});
    if (!answer) return report_failure(terminal, answer.error());
    const bool allowed = bool_of(*answer, "allowed");
    terminal.out << (args.is_on("json") ? json::serialize(*answer)
                                        : fmt::format("{}: {}", allowed ? "allowed" : "denied",
                                                      text_of(*answer, "why")))
                 << "\n";
    return allowed ? kExitOk : kExitFailed;
}

}  // namespace hamster::cli
