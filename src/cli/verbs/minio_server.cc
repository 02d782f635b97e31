// server: takes the command line of `minio server`, and runs the `serve` that means the same.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/letters.h"
#include "base/log.h"
#include "cli/config/configure.h"
#include "cli/config/sources.h"
#include "cli/disks/paths.h"
#include "cli/run.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace {

struct ServeCommand {
    std::vector<std::string> words = {};
    std::vector<std::string> warnings = {};

    void add(std::string flag, std::string value) {
        words.push_back(std::move(flag));
        words.push_back(std::move(value));
    }
};

// Empty if it is not set.
std::string set_or_empty(const Terminal& terminal, const char* name) {
    const char* const value = terminal.env(name);
    return value == nullptr ? "" : value;
}

Result<std::vector<std::string>> local_drives(const std::vector<std::string>& patterns) {
    std::vector<std::string> drives;
    for (const std::string& pattern : patterns) {
        if (pattern.contains("://")) {
            return fail(
                Code::kInvalid,
                "a node of Hamster has only disks of its own machine. Nothing has been changed.\n"
                "Start one node on each machine, all with the same list:\n"
                "  HAMSTER_JOIN_SECRET=THE-SAME-ON-ALL HAMSTER_PEERS=HOST1,HOST2,HOST3 hamster "
                "server /mnt/disk{1...4}\n"
                "See docs/guides/coming-from-minio.md, \"Several drives or machines\"");
        }
        TRY_ASSIGN(const auto named, expand_ranges(pattern));
        drives.insert(drives.end(), named.begin(), named.end());
        if (drives.size() > 1 && pattern.contains(',')) {
            return fail(Code::kInvalid,
                        pattern + ": the path of a further disk cannot have a comma");
        }
    }
    return drives;
}

// As MinIO does, it serves plain HTTP if the directory has no certificate; but not if it cannot
// tell of one that was named. `has_tls`: a setting of `serve` names a certificate.
Result<void> add_certificates(const Args& args, const Terminal& terminal, bool has_tls,
                              ServeCommand* serve) {
    const std::string named = args.value("certs-dir").value_or(args.value("S").value_or(""));
    const std::string home = set_or_empty(terminal, "HOME");
    constexpr std::string_view kHow =
        "If you have mounted certificates, name them with --certs-dir";
    if (named.empty() && home.empty()) {
        if (has_tls) return {};
        serve->warnings.push_back(fmt::format(
            "serving without TLS: HOME is not set, so there is no ~/.minio/certs. {}", kHow));
        return {};
    }
    const std::filesystem::path dir =
        named.empty() ? std::filesystem::path(home) / ".minio/certs" : std::filesystem::path(named);
    const std::string certificate = dir / "public.crt";
    const std::string key = dir / "private.key";
    std::error_code error;
    if (std::filesystem::exists(certificate, error) || std::filesystem::exists(key, error)) {
        serve->add("-tls-cert", certificate);
        serve->add("-tls-key", key);
        return {};
    }
    if (named.empty()) {
        if (has_tls) return {};
        serve->warnings.push_back(
            fmt::format("serving without TLS: {} {}. {}", dir.string(),
                        error ? "cannot be read" : "has no public.crt and private.key", kHow));
        return {};
    }
    if (error) {
        return fail(Code::kInvalid,
                    fmt::format("--certs-dir: {} cannot be read: {}", named, error.message()));
    }
    const bool has_files = !std::filesystem::is_empty(dir, error) && !error;
    serve->warnings.push_back(fmt::format(
        "{}--certs-dir gives no TLS: {} has no public.crt and private.key{}",
        has_tls ? "" : "serving without TLS. ", named,
        has_files ? ". Its other files and its subdirectories are not read: use these two names, "
                    "or set HAMSTER_TLS_CERT and HAMSTER_TLS_KEY"
                  : ""));
    return {};
}

// What `serve` would find in variables and in its file. Nullopt: it will refuse them, and say why.
std::optional<Args> settings_of_serve(const std::string& data_dir, const Terminal& terminal) {
    const std::vector<std::string> words{"serve", "-data-dir", data_dir};
    const auto match = find_verb(verbs(), words);
    if (!match) return std::nullopt;
    auto args = parse(*match->verb, std::span(words).subspan(match->words));
    if (!args || !configure(*match->verb, &*args, terminal)) return std::nullopt;
    return std::move(*args);
}

void warn_of_other_directory(const std::string& data_dir, const Terminal& terminal,
                             ServeCommand* serve) {
    const auto usual = Sources(terminal.env).in_variable("HAMSTER_DATA_DIR");
    if (!usual) return;
    std::error_code ignored;
    const auto whole = [&ignored](const std::string& path) {
        return (std::filesystem::absolute(path, ignored) / "").lexically_normal();
    };
    if (whole(usual->value) == whole(data_dir)) return;
    if (std::filesystem::equivalent(usual->value, data_dir, ignored)) return;
    serve->warnings.push_back(
        fmt::format("this node is in {0}, but other commands, `hamster health` too, will ask {1}: "
                    "set HAMSTER_DATA_DIR={0}",
                    data_dir, usual->value));
}

Result<ServeCommand> serve_command_for(const Args& args, const Terminal& terminal) {
    TRY_ASSIGN(const std::vector<std::string> drives, local_drives(args.operands()));
    const std::string& data_dir = drives.front();
    const std::optional<Args> settings = settings_of_serve(data_dir, terminal);
    const auto is_set = [&settings](std::string_view flag) {
        return settings && settings->was_given(flag);
    };
    ServeCommand serve{.words = {"serve"}};
    const bool forbids_init = settings && settings->was_said("init") && !is_set("init");
    if (!forbids_init) serve.words.emplace_back("-init");
    serve.add("-data-dir", data_dir);
    if (drives.size() > 1)
        serve.add("-disks", fmt::format("{}", fmt::join(drives.begin() + 1, drives.end(), ",")));
    if (args.is_on("same-device")) serve.words.emplace_back("-same-device");
    std::string s3 = args.value("address").value_or(set_or_empty(terminal, "MINIO_ADDRESS"));
    if (s3.empty() && !is_set("s3")) s3 = ":9000";
    if (!s3.empty()) serve.add("-s3", s3);
    const std::string console =
        base::lower_case(set_or_empty(terminal, "MINIO_BROWSER")) == "off"
            ? "none"
            : args.value("console-address")
                  .value_or(set_or_empty(terminal, "MINIO_CONSOLE_ADDRESS"));
    if (!console.empty()) serve.add("-console", console);
    if (args.is_on("console-allow-http")) serve.words.emplace_back("-console-allow-http");
    TRY(add_certificates(args, terminal, is_set("tls-cert"), &serve));
    warn_of_other_directory(data_dir, terminal, &serve);
    if (args.is_on("quiet")) serve.add("-log-level", "warn");
    return serve;
}

// For `serve`, which would warn that these variables have no effect.
Terminal terminal_for_serve(const Args& args, const Terminal& terminal) {
    Terminal own = terminal;
    std::erase_if(own.variables, [](const std::string& name) {
        return name == "MINIO_ADDRESS" || name == "MINIO_CONSOLE_ADDRESS" ||
               name == "MINIO_BROWSER";
    });
    if (!args.is_on("json")) return own;
    own.env = [env = terminal.env](const char* name) {
        return std::string_view(name) == "HAMSTER_LOG_FORMAT" ? "json" : env(name);
    };
    return own;
}

int run_minio_server(const Args& args, Terminal& terminal) {
    const auto serve = serve_command_for(args, terminal);
    if (!serve) return report_error(terminal, serve.error(), kExitUsage);
    Terminal own = terminal_for_serve(args, terminal);
    const bool is_json = base::lower_case(set_or_empty(own, "HAMSTER_LOG_FORMAT")) == "json";
    base::configure_log(base::LogLevel::kInfo,
                        is_json ? base::LogFormat::kJson : base::LogFormat::kHuman);
    LOG_INFO("cli", "this is MinIO's command line. Ours for the same: hamster {}",
             fmt::join(serve->words, " "));
    for (const std::string& warning : serve->warnings) LOG_WARN("cli", "{}", warning);
    return run(serve->words, own);
}

constexpr Flag kMinioServerFlags[] = {
    {"address", "ADDRESS", "where S3 clients connect. Else MINIO_ADDRESS, the setting s3, or :9000",
     ""},
    {"console-address", "ADDRESS", "where the console is served. Else MINIO_CONSOLE_ADDRESS", ""},
    {"console-allow-http", "",
     "serve the console without TLS beyond loopback, too. Keys then cross the network in clear",
     ""},
    {"certs-dir", "DIR", "serve HTTPS with its public.crt and private.key. Else ~/.minio/certs",
     ""},
    {"S", "DIR", "the same as -certs-dir", ""},
    {"same-device", "", "take several directories on one device, for a test", ""},
    {"quiet", "", "log only warnings, errors and changes", ""},
    {"json", "", "log in JSON", ""},
    {"anonymous", "", "changes nothing: the log has no secrets anyway", ""},
};

constexpr Verb kMinioVerbs[] = {
    {"server", "DIR...", "Run the node with the command line of MinIO", kMinioServerFlags,
     run_minio_server,
     "This is `serve -init`, so that a compose file needs only another image:\n"
     "  hamster server /data --console-address :9001\n"
     "  hamster server /mnt/disk{1...4}\n"
     "Each directory must be new, or Hamster's. All other settings of `serve` come from "
     "variables.\nWith HAMSTER_INIT=false, it makes no new store.\n"},
};

}  // namespace

std::span<const Verb> minio_verbs() { return kMinioVerbs; }

}  // namespace hamster::cli
