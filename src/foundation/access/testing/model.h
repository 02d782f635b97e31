// A reference implementation of policy evaluation, with which tests compare evaluate(). It is slow,
// and follows AWS's documentation word for word. It works on the JSON itself, and shares nothing
// with the access module but the types that describe the caller.
// "..." quotes https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies*.html
#pragma once

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "access/caller.h"

namespace hamster::access::model {

namespace json = boost::json;
using Values = std::map<std::string, std::vector<std::string>>;  // keys in lower case

struct Case {
    Caller who;
    std::string action;
    std::string resource;
    Values context;  // with the principal's own keys
    std::vector<json::value> identity;
    std::vector<json::value> session;
    std::vector<json::value> key;
    std::optional<json::value> resource_policy;
    bool is_trust = false;
};
enum class Answer : std::uint8_t { kAllow, kImplicitDeny, kExplicitDeny };

inline std::string small(std::string text) {
    for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return text;
}
inline std::string as_text(const json::value& value) {
    if (value.is_string()) return std::string(value.get_string());
    if (value.is_bool()) return value.get_bool() ? "true" : "false";
    return std::to_string(value.to_number<std::int64_t>());
}
inline std::vector<json::value> as_list(const json::value& value) {
    if (!value.is_array()) return {value};
    return {value.get_array().begin(), value.get_array().end()};
}

// A character of a text; of a pattern, `meaning` is '*' or '?' where it is a wildcard.
struct Sign {
    std::string character;
    char meaning = 0;
};
using Signs = std::vector<Sign>;

inline Signs signs_of(const std::string& text, bool wildcards) {
    Signs signs;
    for (const char c : text) {
        const bool continues = (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
        if (continues && !signs.empty()) {
            signs.back().character += c;
        } else {
            signs.push_back({std::string(1, c), wildcards && (c == '*' || c == '?') ? c : '\0'});
        }
    }
    return signs;
}

// "the policy variables are replaced with values that come from the context of the request".
inline std::optional<Signs> replace(const std::string& text, bool wildcards, bool variables,
                                    const Values& context) {
    Signs out;
    const auto append = [&out](const Signs& more) {
        out.insert(out.end(), more.begin(), more.end());
    };
    std::size_t at = 0;
    while (variables) {
        const std::size_t open = text.find("${", at);
        if (open == std::string::npos) break;
        append(signs_of(text.substr(at, open - at), wildcards));
        const std::size_t close = text.find('}', open);
        const std::string inside = text.substr(open + 2, close - open - 2);
        at = close + 1;
        if (inside == "*" || inside == "?" || inside == "$") {
            out.push_back({inside, 0});
            continue;
        }
        const std::string name = small(inside.substr(0, inside.find(',')));
        const auto found = context.find(name);
        if (found != context.end() && found->second.size() == 1) {
            append(signs_of(found->second[0], false));
        } else if (const std::size_t quote = inside.find('\''); quote != std::string::npos) {
            append(signs_of(inside.substr(quote + 1, inside.size() - quote - 2), false));
        } else {
            return std::nullopt;
        }
    }
    append(signs_of(text.substr(at), wildcards));
    return out;
}

inline bool like(const Signs& pattern, std::size_t i, const Signs& text, std::size_t j) {
    if (i == pattern.size()) return j == text.size();
    if (pattern[i].meaning == '*') {
        return like(pattern, i + 1, text, j) || (j < text.size() && like(pattern, i, text, j + 1));
    }
    if (j == text.size()) return false;
    const bool same = pattern[i].meaning == '?' || pattern[i].character == text[j].character;
    return same && like(pattern, i + 1, text, j + 1);
}

// "Each of the six colon-delimited components of the ARN is checked separately".
inline std::vector<Signs> components(const Signs& arn) {
    std::vector<Signs> parts(1);
    for (const Sign& sign : arn) {
        if (sign.character == ":" && parts.size() < 6) {
            parts.emplace_back();
        } else {
            parts.back().push_back(sign);
        }
    }
    return parts;
}
inline bool arn_like(const Signs& pattern, const Signs& text) {
    const std::vector<Signs> a = components(pattern);
    const std::vector<Signs> b = components(text);
    if (a.size() != 6 || b.size() != 6) return false;
    for (std::size_t i = 0; i < 6; ++i) {
        if (!like(a[i], 0, b[i], 0)) return false;
    }
    return true;
}

// Answers to "does this value of the request match that value of the policy?".
enum class Match : std::uint8_t { kNo, kYes, kNoVariable, kNonsense };

inline std::optional<double> number_of(const std::string& text) {
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);
    return text.empty() || *end != 0 ? std::nullopt : std::optional(number);
}
// Only the two forms that the tests draw. Days are counted one by one.
inline std::optional<double> date_of(const std::string& text) {
    if (text.find('-') == std::string::npos) return number_of(text);
    int year = 0;
    int month = 0;
    int day = 0;
    int hour = 0;
    int minute = 0;
    int second = 0;
    if (std::sscanf(text.c_str(), "%d-%d-%dT%d:%d:%dZ", &year, &month, &day, &hour, &minute,
                    &second) != 6) {
        return std::nullopt;
    }
    const auto leaps = [](int y) { return y % 4 == 0 && (y % 100 != 0 || y % 400 == 0); };
    int days = day - 1;
    for (int y = 1970; y < year; ++y) days += leaps(y) ? 366 : 365;
    for (int m = 1; m < month; ++m) {
        days += m == 2                                    ? (leaps(year) ? 29 : 28)
                : (m == 4 || m == 6 || m == 9 || m == 11) ? 30
                                                          : 31;
    }
    return days * 86400.0 + hour * 3600 + minute * 60 + second;
}
inline std::optional<std::pair<std::uint32_t, int>> range_of(const std::string& text) {
    unsigned a = 0;
    unsigned b = 0;
    unsigned c = 0;
    unsigned d = 0;
    int bits = 32;
    if (std::sscanf(text.c_str(), "%u.%u.%u.%u/%d", &a, &b, &c, &d, &bits) < 4) return std::nullopt;
    return std::pair((a << 24U) + (b << 16U) + (c << 8U) + d, bits);
}

inline Match ordered(const std::string& op, std::optional<double> actual, double wanted) {
    if (!actual) return Match::kNonsense;
    const auto has = [&op](const char* word) { return op.find(word) != std::string::npos; };
    const bool equal = *actual == wanted;
    bool matches = equal;
    if (has("lessthan")) matches = *actual < wanted || (equal && has("equals"));
    if (has("greaterthan")) matches = *actual > wanted || (equal && has("equals"));
    return matches ? Match::kYes : Match::kNo;
}

// `op` in lower case, without "not", quantifier and "ifexists".
inline Match match(const std::string& op, const std::string& actual, const std::string& wanted,
                   bool variables, const Values& context) {
    if (op.starts_with("numeric")) return ordered(op, number_of(actual), *number_of(wanted));
    if (op.starts_with("date")) return ordered(op, date_of(actual), *date_of(wanted));
    if (op == "ipaddress") {
        const auto address = range_of(actual);
        if (!address) return Match::kNonsense;
        const auto [network, bits] = *range_of(wanted);
        const std::uint64_t size = 1ULL << (32U - static_cast<unsigned>(bits));
        const std::uint64_t first = network / size * size;
        return address->first - first < size ? Match::kYes : Match::kNo;
    }
    const bool wildcards = op == "stringlike" || op.starts_with("arn");
    const bool ignores_case = op == "stringequalsignorecase" || op == "bool";
    const auto pattern = replace(wanted, wildcards, variables, context);
    if (!pattern) return Match::kNoVariable;
    const Signs text = signs_of(actual, false);
    if (op.starts_with("arn")) return arn_like(*pattern, text) ? Match::kYes : Match::kNo;
    if (!ignores_case) return like(*pattern, 0, text, 0) ? Match::kYes : Match::kNo;
    std::string plain;
    for (const Sign& sign : *pattern) plain += sign.character;
    return small(plain) == small(actual) ? Match::kYes : Match::kNo;
}

// One value of the request against all of the policy: "evaluated using a logical OR", and for
// negated operators "a logical NOR".
inline bool passes(const std::string& op, bool negated, bool allows, const std::string& actual,
                   const std::vector<json::value>& wanted, bool variables, const Values& context) {
    bool lacks_variable = false;
    for (const json::value& value : wanted) {
        switch (match(op, actual, as_text(value), variables, context)) {
            case Match::kYes:
                return !negated;
            case Match::kNo:
                break;
            case Match::kNoVariable:
                lacks_variable = true;
                break;
            case Match::kNonsense:
                return !allows;  // "What cannot be evaluated is denied", ours
        }
    }
    if (lacks_variable && negated && allows) return false;  // "causes the statement to be invalid"
    return negated;
}

inline bool condition_holds(std::string op, const std::string& key, const json::value& wanted,
                            bool allows, bool variables, const Values& context) {
    op = small(op);
    const bool any = op.starts_with("foranyvalue:");
    const bool all = op.starts_with("forallvalues:");
    if (any || all) op = op.substr(op.find(':') + 1);
    const bool if_exists = op.ends_with("ifexists");
    if (if_exists) op = op.substr(0, op.size() - 8);
    const std::size_t no = op.find("not");
    const bool negated = no != std::string::npos;
    if (negated) op.erase(no, 3);

    const auto found = context.find(small(key));
    const bool is_there = found != context.end() && !found->second.empty();
    if (op == "null") {
        for (const json::value& value : as_list(wanted)) {
            if ((small(as_text(value)) == "true") != is_there) return true;
        }
        return false;
    }
    // "If the key is not present, evaluate the condition element as true", "[ForAllValues] also
    // returns true if there are no context keys in the request", and for ForAnyValue "false".
    if (!is_there) return if_exists || all || (!any && negated);
    std::size_t passed = 0;
    for (const std::string& actual : found->second) {
        if (passes(op, negated, allows, actual, as_list(wanted), variables, context)) ++passed;
    }
    const bool every = passed == found->second.size();
    if (all) return every;
    if (any) return passed > 0;
    return allows ? every : passed > 0;
}

inline bool names(const json::object& statement, const char* element, const std::string& text,
                  bool allows, bool variables, const Values& context) {
    const std::string opposite = std::string("Not") + element;
    const bool negated = statement.contains(opposite);
    if (!negated && !statement.contains(element)) return true;
    const bool is_action = std::string(element) == "Action";
    bool lacks_variable = false;
    for (const json::value& value : as_list(statement.at(negated ? opposite : element))) {
        const std::string wanted = is_action ? small(as_text(value)) : as_text(value);
        const auto pattern = replace(wanted, true, variables && !is_action, context);
        const Signs actual = signs_of(is_action ? small(text) : text, false);
        if (pattern && like(*pattern, 0, actual, 0)) return !negated;
        lacks_variable = lacks_variable || !pattern;
    }
    return negated && !(lacks_variable && allows);
}

inline bool applies(const json::object& statement, const Case& asked, bool variables) {
    const bool allows = statement.at("Effect").get_string() == "Allow";
    if (!names(statement, "Action", asked.action, allows, variables, asked.context)) return false;
    if (!names(statement, "Resource", asked.resource, allows, variables, asked.context))
        return false;
    const json::value* conditions = statement.if_contains("Condition");
    if (conditions == nullptr) return true;
    for (const auto& [op, keys] : conditions->get_object()) {
        for (const auto& [key, wanted] : keys.get_object()) {
            if (!condition_holds(std::string(op), std::string(key), wanted, allows, variables,
                                 asked.context)) {
                return false;
            }
        }
    }
    return true;
}

struct Opinion {
    bool allows = false;
    bool denies = false;
    bool to_account = false;  // the rest only of a resource's policy
    bool to_role = false;
    bool to_caller = false;
};

// Which of the caller's principals a Principal or NotPrincipal element names.
inline Opinion named_in(const json::value& element, const Caller& who) {
    Opinion named;
    if (element.is_string()) return {.to_account = true, .to_role = true, .to_caller = true};
    for (const auto& [type, value] : element.get_object()) {
        for (const json::value& item : as_list(value)) {
            const std::string text = as_text(item);
            const std::string account(who.account);
            if (text == "*") return {.to_account = true, .to_role = true, .to_caller = true};
            if (!account.empty() &&
                (text == account || text == "arn:aws:iam::" + account + ":root")) {
                named.to_account = true;
            }
            named.to_role = named.to_role || text == who.parent_arn;
            named.to_caller = named.to_caller || text == who.arn || text == who.canonical_id;
        }
    }
    if (who.kind == Caller::Kind::kRoot) named.to_caller = named.to_caller || named.to_account;
    return named;
}

inline Opinion opinion_of(const std::vector<json::value>& policies, const Case& asked) {
    Opinion all;
    for (const json::value& policy : policies) {
        const json::value* version = policy.get_object().if_contains("Version");
        const bool variables = version != nullptr && version->get_string() == "2012-10-17";
        for (const json::value& item : as_list(policy.at("Statement"))) {
            const json::object& statement = item.get_object();
            if (!applies(statement, asked, variables)) continue;
            const bool allow = statement.at("Effect").get_string() == "Allow";
            Opinion to{.to_caller = true};
            if (const json::value* who = statement.if_contains("Principal")) {
                to = named_in(*who, asked.who);
            } else if (const json::value* but = statement.if_contains("NotPrincipal")) {
                // "you must also specify the account ARN of the not-denied principal".
                const Opinion spared = named_in(*but, asked.who);
                const bool is_spared = spared.to_caller &&
                                       (spared.to_account || asked.who.account.empty()) &&
                                       (spared.to_role || asked.who.parent_arn.empty());
                to.to_caller = !is_spared;
            }
            const bool concerns = to.to_account || to.to_role || to.to_caller;
            if (!allow) {
                all.denies = all.denies || concerns;
                continue;
            }
            all.allows = all.allows || concerns;
            all.to_account = all.to_account || to.to_account;
            all.to_role = all.to_role || to.to_role;
            all.to_caller = all.to_caller || to.to_caller;
        }
    }
    return all;
}

// "Determining whether a request is allowed or denied within an account".
inline Answer evaluate(const Case& asked) {
    const Opinion identity = opinion_of(asked.identity, asked);
    const Opinion session = opinion_of(asked.session, asked);
    const Opinion key = opinion_of(asked.key, asked);
    Opinion resource;
    if (asked.resource_policy) resource = opinion_of({*asked.resource_policy}, asked);
    const bool is_root = asked.who.kind == Caller::Kind::kRoot;
    const std::string action = small(asked.action);
    if (is_root && asked.session.empty() &&
        (action == "s3:getbucketpolicy" || action == "s3:putbucketpolicy" ||
         action == "s3:deletebucketpolicy")) {
        resource.denies = false;
    }
    if (identity.denies || session.denies || key.denies || resource.denies) {
        return Answer::kExplicitDeny;
    }
    if (!asked.key.empty() && !key.allows) return Answer::kImplicitDeny;
    const bool is_itself = is_root || asked.who.kind == Caller::Kind::kUser;
    if (is_itself && !asked.session.empty() && !session.allows) return Answer::kImplicitDeny;
    if (resource.to_caller) return Answer::kAllow;
    if (is_root && !asked.is_trust) return Answer::kAllow;
    const bool session_allows =
        asked.session.empty() ? asked.who.kind != Caller::Kind::kFederatedUser : session.allows;
    if (!session_allows) return Answer::kImplicitDeny;
    if (resource.to_role) return Answer::kAllow;
    const bool trusted = !asked.is_trust || resource.to_account;
    return identity.allows && trusted ? Answer::kAllow : Answer::kImplicitDeny;
}

}  // namespace hamster::access::model
