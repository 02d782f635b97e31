#include "cli/config/warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "cli/config/configure.h"
#include "cli/config/names.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

namespace {

// These variables are no settings of `serve`, but other commands, the systemd service or tests read
// them.
constexpr std::string_view kNoSettings[] = {"HAMSTER_CONFIG",
                                            "HAMSTER_ENDPOINT",
                                            "HAMSTER_ENDPOINT_CA",
                                            "HAMSTER_EXPORT_SECRET_KEY",
                                            "HAMSTER_EXPORT_SESSION_TOKEN",
                                            "HAMSTER_FLAGS",
                                            "HAMSTER_MINIO_VARIABLES",
                                            "HAMSTER_REMOTE_ACCESS_KEY_ID",
                                            "HAMSTER_REMOTE_SECRET_ACCESS_KEY",
                                            "HAMSTER_REMOTE_SESSION_TOKEN",
                                            "HAMSTER_SESSION_TOKEN",
                                            "HAMSTER_SESSION_TOKEN_FILE",
                                            "HAMSTER_SITE_TOKEN",
                                            "HAMSTER_SOURCE_ACCESS_KEY_ID",
                                            "HAMSTER_SOURCE_SECRET_ACCESS_KEY",
                                            "HAMSTER_SOURCE_SESSION_TOKEN",
                                            "HAMSTER_TEST_SETTINGS"};

// Advice by the prefix of the variable's name. The first row that matches counts.
constexpr std::pair<std::string_view, std::string_view> kInPlaceOfMinio[] = {
    {"MINIO_ACCESS_KEY", "set HAMSTER_ACCESS_KEY_ID, or MINIO_ROOT_USER"},
    {"MINIO_SECRET_KEY", "set HAMSTER_SECRET_ACCESS_KEY, or MINIO_ROOT_PASSWORD"},
    {"MINIO_ADDRESS", "set HAMSTER_S3"},
    {"MINIO_CONSOLE_ADDRESS", "set HAMSTER_CONSOLE"},
    {"MINIO_BROWSER_", "the console works behind a proxy without it; see HAMSTER_TRUSTED_PROXY"},
    {"MINIO_BROWSER", "HAMSTER_CONSOLE=none turns the console off"},
    {"MINIO_CONFIG_ENV_FILE", "HAMSTER_CONFIG names a file of settings"},
    {"MINIO_OPTS", "each flag of `hamster serve` has a variable of its own"},
    {"MINIO_VOLUMES", "set HAMSTER_DATA_DIR, HAMSTER_DISKS, and HAMSTER_PEERS for a cluster"},
    {"MINIO_DEFAULT_BUCKETS", "set HAMSTER_BUCKETS"},
    {"MINIO_DOMAIN", "set HAMSTER_DOMAIN"},
    {"MINIO_SERVER_URL", "set HAMSTER_PUBLIC_URL"},
    {"MINIO_REGION", "set HAMSTER_REGION"},
    {"MINIO_SITE_REGION", "set HAMSTER_REGION"},
    {"MINIO_KMS_",
     "to encrypt all objects, set HAMSTER_MASTER_KEY_FILE, HAMSTER_MASTER_KEY_VAULT or "
     "HAMSTER_MASTER_KEY_COMMAND"},
    {"MINIO_IDENTITY_OPENID_REDIRECT_URI",
     "register the address of the console at the provider, without /oauth_callback"},
    {"MINIO_NOTIFY_WEBHOOK_",
     "see `hamster help webhook`. Under `server`, each needs its _ENABLE=on"},
    {"MINIO_NOTIFY_", "Hamster sends events only to webhooks"},
    {"MINIO_IDENTITY_OPENID_", "see `hamster help oidc add`"},
    {"MINIO_STORAGE_CLASS_", "a store keeps its profile: see `hamster help set-profile`"},
    {"MINIO_PROMETHEUS_", "/metrics is at HAMSTER_ADMIN; see HAMSTER_METRICS_TOKEN"},
    {"MINIO_API_CORS_", "see cors-origins in `hamster help settings`"},
    {"MINIO_API_REQUESTS_", "set HAMSTER_REQUEST_LIMIT"},
    {"MINIO_API_STALE_UPLOADS_", "a lifecycle rule of the bucket aborts incomplete uploads"},
    {"MINIO_COMPRESS", "run `hamster compress on` once"},
    {"MINIO_CI_CD", "set HAMSTER_SAME_DEVICE=true, or use the image hamster-dev"},
    {"MINIO_ROOTDRIVE_", "set HAMSTER_SAME_DEVICE=true, or use the image hamster-dev"},
    {"MINIO_HEAL_", "repair takes its share by itself: see `hamster help scrub`"},
    {"MINIO_SCANNER_", "usage and lifecycle rules need no scanner here"},
    {"MINIO_AUDIT_", "see `hamster help audit`"},
    {"MINIO_LOGGER_", "a node logs to standard error: see HAMSTER_LOG_FORMAT"},
    {"MINIO_UPDATE", "Hamster never looks for updates"},
    {"MINIO_", "Hamster has no such setting"},
};

// Kubernetes sets these variables for a Service `foo`: FOO_SERVICE_HOST, FOO_SERVICE_PORT,
// FOO_SERVICE_PORT_NAME, FOO_PORT=tcp://..., FOO_PORT_9000_TCP, and that with _PROTO, _PORT and
// _ADDR.
bool is_of_kubernetes(std::string_view name, std::string_view value) {
    if (name.ends_with("_SERVICE_HOST") || name.contains("_SERVICE_PORT")) return true;
    if (name.ends_with("_PORT") && value.contains("://")) return true;
    return name.contains("_PORT_") &&
           (name.contains("_TCP") || name.contains("_UDP") || name.contains("_SCTP"));
}

// Returns an empty string if the variable has an effect, or is neither Hamster's nor MinIO's.
std::string advice_for(const std::string& name, const Args& args) {
    if (name.starts_with(kOurPrefix)) {
        const bool is_known = find_setting(name) != nullptr ||
                              std::ranges::find(kNoSettings, name) != std::end(kNoSettings);
        if (is_known) return {};
        const SettingName* const nearest = nearest_setting(name);
        return nearest == nullptr ? "`hamster help serve` lists the settings"
                                  : fmt::format("did you mean {}?", nearest->variable);
    }
    if (find_setting(name) != nullptr) {
        if (!name.starts_with("MINIO_")) return {};
        if (args.was_given("root-key-file")) return "root's keys come from -root-key-file";
        const bool has_ours = args.sources->find_secret("HAMSTER_ACCESS_KEY_ID") ||
                              args.sources->find_secret("HAMSTER_SECRET_ACCESS_KEY");
        return has_ours ? "HAMSTER_ACCESS_KEY_ID and HAMSTER_SECRET_ACCESS_KEY win" : "";
    }
    for (const auto& [start, advice] : kInPlaceOfMinio) {
        if (name.starts_with(start)) return std::string(advice);
    }
    return {};
}

void warn_of_variables(const Args& args, const Terminal& terminal, std::vector<std::string>* out) {
    std::map<std::string, std::vector<std::string>> names_by_advice;
    for (const std::string& name : terminal.variables) {
        const auto found = args.sources->in_variable(name);
        if (!found || is_of_kubernetes(name, found->value)) continue;
        const std::string advice = advice_for(name, args);
        if (!advice.empty()) names_by_advice[advice].push_back(escape_for_display(name));
    }
    for (auto& [advice, names] : names_by_advice) {
        std::ranges::sort(names);
        out->push_back(fmt::format("{} {} no effect: {}", fmt::join(names, ", "),
                                   names.size() == 1 ? "has" : "have", advice));
    }
}

void warn_of_file(const Sources& sources, std::vector<std::string>* out) {
    std::error_code ignored;
    const auto rights = std::filesystem::status(sources.path(), ignored).permissions();
    const bool is_open =
        (rights & std::filesystem::perms::others_read) != std::filesystem::perms::none;
    for (const SettingName& setting : setting_names()) {
        const auto line = sources.in_file(setting.variable);
        if (!line) continue;
        // An image and a service set variables that the writer of the file does not see.
        const auto variable = sources.in_variable(setting.variable);
        if (variable && variable->value != line->value) {
            out->push_back(
                fmt::format("{} has no effect: {} wins", line->place, variable->variable));
        }
        const bool is_name =
            setting.variable.contains("_KEY_ID") || setting.variable.ends_with("_USER");
        const bool is_program = setting.variable == "HAMSTER_ALERT" && line->value.starts_with('/');
        if (is_open && setting.holds == ValueKind::kSecret && !is_name && !is_program) {
            out->push_back(
                fmt::format("{} has a secret, and all users may read this file: put it into a file "
                            "of its own, and name that with {}-file",
                            line->place, setting.in_file()));
        }
    }
}

void warn_of_root_keys(const Args& args, std::vector<std::string>* out) {
    for (const SettingName& setting : setting_names()) {
        const std::string& name = setting.variable;
        if (!name.contains("_ACCESS_KEY") && !name.starts_with("MINIO_ROOT_")) continue;
        if (args.was_given("root-key-file")) {
            // Variables get no warning, because the service loads that same file as its variables.
            if (const auto line = args.sources->in_file(name)) {
                out->push_back(line->place +
                               " has no effect: root's keys come from -root-key-file");
            }
            continue;
        }
        const auto found = args.sources->in_variable(name);
        if (!found || setting.holds != ValueKind::kSecret) continue;
        const std::string& value = found->value;
        if (value.contains('\r')) {
            out->push_back(name +
                           " holds a carriage return, which counts as part of the key. Save the "
                           "file of variables with Unix line ends");
        } else if (value.size() > 1 && value.front() == value.back() &&
                   (value.front() == '"' || value.front() == '\'')) {
            out->push_back(name +
                           " is in quotes, which count as part of the key. `docker run --env-file` "
                           "does not remove them");
        }
    }
}

}  // namespace

std::vector<std::string> setting_warnings(const Args& args, const Terminal& terminal) {
    std::vector<std::string> out;
    warn_of_variables(args, terminal, &out);
    warn_of_file(*args.sources, &out);
    warn_of_root_keys(args, &out);
    if (const auto file = skipped_file(args, terminal)) {
        out.push_back(*file + " is not read: it is for another data directory");
    }
    if (args.is_on("allow-weak-keys")) {
        out.emplace_back("-allow-weak-keys: anybody may guess root's keys. This is for tests only");
    }
    return out;
}

}  // namespace hamster::cli
