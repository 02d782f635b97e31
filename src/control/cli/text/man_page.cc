#include "cli/text/man_page.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/ascii_case.h"
#include "cli/help.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace {

using ManEntry = std::pair<std::string_view, std::string_view>;

constexpr std::string_view kManDescription =
    "Hamster is a durable, S3-compatible object store in one binary. `hamster serve` runs a node;\n"
    "most other commands ask a node that runs. Nodes form a cluster that keeps objects erasure\n"
    "coded, and needs no other service.\n\n"
    "Flags may be written -flag value, -flag=value, --flag value or --flag=value.\n";

constexpr ManEntry kManVariables[] = {
    {"HAMSTER_DATA_DIR", "The data directory, for all commands."},
    {"HAMSTER_CONFIG", "In place of -config."},
    {"HAMSTER_FOO_BAR", "In place of the flag -foo-bar of serve."},
    {"HAMSTER_ACCESS_KEY_ID, HAMSTER_SECRET_ACCESS_KEY",
     "The key pair of root, for serve; with _2 at the end, a second one. Yours, for -endpoint."},
    {"MINIO_ROOT_USER, MINIO_ROOT_PASSWORD", "The key pair of root, if ours are not set."},
    {"HAMSTER_JOIN_SECRET", "The secret by which the nodes of -peers know each other."},
    {"HAMSTER_ENDPOINT, HAMSTER_ENDPOINT_CA", "In place of -endpoint and -endpoint-ca."},
    {"HAMSTER_SOURCE_ACCESS_KEY_ID, HAMSTER_SOURCE_SECRET_ACCESS_KEY",
     "The key pair of the other store, for import."},
    {"HAMSTER_SOURCE_SESSION_TOKEN", "Its session token, if those keys are temporary."},
    {"HAMSTER_LOG_FORMAT", "The format of the log: human, or json."},
    {"VAULT_TOKEN, VAULT_NAMESPACE, VAULT_CACERT",
     "For -master-key-vault; with OLD_ in front, for -old-master-key."},
    {"HTTPS_PROXY, HTTP_PROXY, NO_PROXY, SSL_CERT_FILE, SSL_CERT_DIR",
     "For requests to Vault, to OpenID providers and to -endpoint."},
};
constexpr ManEntry kManFiles[] = {
    {"/etc/hamster/hamster.conf", "The settings of the service hamster."},
    {"/etc/hamster/hamster.env", "The key pair of root, and other variables of the service."},
    {"/var/lib/hamster", "Its data directory, unless the settings name another one."},
    {"/etc/hamster/NAME.conf, /var/lib/hamster-NAME", "The same for the service hamster@NAME."},
};
constexpr ManEntry kManSignals[] = {
    {"SIGHUP", "A node reads its TLS certificate and the files of root's keys again."},
    {"SIGTERM, SIGINT", "A node lets requests finish, and stops. At the second, it stops at once."},
};
constexpr ManEntry kManExitCodes[] = {
    {"0", "Done."},
    {"1", "Failed, or refused. For health and can-stop: no."},
    {"2", "The command line, a variable or the file of settings is wrong."},
    {"3", "The node is not running, or its endpoint cannot be reached."},
};

// One line that is printed as it is, and can be copied into a shell.
std::string roff_line(std::string_view text) {
    constexpr std::pair<char, std::string_view> kEscapes[] = {
        {'\\', "\\e"},  {'-', "\\-"},   {'\'', "\\(aq"}, {'`', "\\(ga"},
        {'"', "\\(dq"}, {'^', "\\(ha"}, {'~', "\\(ti"}};
    std::string line = text.starts_with('.') ? "\\&" : "";
    for (const char c : text) {
        const auto* const escape = std::ranges::find(kEscapes, c, [](auto e) { return e.first; });
        line += escape == std::end(kEscapes) ? std::string_view(&c, 1) : escape->second;
    }
    return line + "\n";
}

// Lines that are laid out with spaces stay as they are; the others are filled.
std::string roff_text(std::string_view text) {
    std::string out;
    bool is_laid_out = false;
    bool is_new_paragraph = true;
    while (!text.empty()) {
        const std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        const bool keeps = line.contains("  ") || line.starts_with("hamster ");
        if (is_laid_out && !keeps) out += ".fi\n";
        if (is_new_paragraph && !line.empty() && !out.empty()) out += ".PP\n";
        if (!is_laid_out && keeps) out += ".nf\n";
        is_laid_out = keeps;
        is_new_paragraph = line.empty();
        if (!line.empty()) out += roff_line(line);
    }
    return is_laid_out ? out + ".fi\n" : out;
}

std::string roff_entry(std::string_view term, std::string_view meaning) {
    return fmt::format(".TP\n.B\n{}{}", roff_line(term), roff_line(meaning));
}

std::string roff_section(std::string_view title, std::span<const ManEntry> entries) {
    std::string out = fmt::format(".SH {}\n", title);
    for (const auto& [term, meaning] : entries) out += roff_entry(term, meaning);
    return out;
}

std::string roff_verb(const Verb& verb) {
    std::string out =
        fmt::format(".SS {}{}.PP\n.B\n{}", roff_line(verb.path),
                    roff_line(fmt::format("{}.", verb.summary)), roff_line(usage_line(verb)));
    const bool repeats_serve =
        verb.path != "serve" && std::ranges::all_of(serve_flags(), [&verb](const Flag& flag) {
            return find_flag(verb, flag.name) != nullptr;
        });
    const bool asks_a_node = find_flag(verb, "data-dir") != nullptr;
    for (const Flag& flag : verb.flags) {
        const bool is_common =
            flag.name == "data-dir" || flag.name == "config" || flag.name.starts_with("endpoint");
        if ((is_common && asks_a_node) || (repeats_serve && flag.name != "json")) continue;
        if (!flag.heading.empty()) out += ".PP\n.I\n" + roff_line(flag.heading);
        out += roff_entry(flag_usage(flag), flag_meaning(flag));
    }
    const std::string long_help = long_help_of(verb);
    return long_help.empty() ? out : out + ".PP\n" + roff_text(long_help);
}

}  // namespace

std::string man_page(std::string_view version) {
    std::string page = fmt::format(
        ".TH HAMSTER 1 \"\" \"hamster {}\" \"User Commands\"\n"
        ".nh\n.ad l\n"
        ".SH NAME\nhamster \\- durable, S3\\-compatible object store\n"
        ".SH SYNOPSIS\n.B hamster\n.I COMMAND\n.RI [ flags ]\n"
        ".SH DESCRIPTION\n{}.SH OPTIONS\nThese name the node that a command works on.\n",
        version, roff_text(kManDescription));
    for (const Flag& flag : {kLocalNode, kEndpoint, kEndpointCa, kConfig}) {
        page += roff_entry(flag_usage(flag), flag.help);
    }
    for (const Subject& subject : subjects()) {
        page += fmt::format(".SH COMMANDS: {}\n{}", base::upper_case(subject.name),
                            roff_text(fmt::format("{}.\n\n{}", subject.title, subject.long_help)));
        for (const Verb* verb : verbs_of(subject)) page += roff_verb(*verb);
    }
    page += roff_section("ENVIRONMENT", kManVariables) + ".PP\n" +
            roff_line("Each secret can also be in a file, which NAME_FILE names.");
    page += roff_section("FILES", kManFiles) + roff_section("SIGNALS", kManSignals);
    page += roff_section("EXIT STATUS", kManExitCodes) + ".PP\n" +
            roff_line("status -check has exit codes of its own.");
    return page + ".SH SEE ALSO\n" +
           roff_line(
               "The manual is in /usr/share/doc/hamster/docs, or in "
               "/usr/local/share/doc/hamster/docs if a tarball was installed.");
}

}  // namespace hamster::cli
