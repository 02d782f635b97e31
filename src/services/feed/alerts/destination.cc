#include "feed/alerts/destination.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "base/text.h"
#include "crypto/digest.h"

namespace hamster::feed {

namespace {

constexpr std::array<std::string_view, 7> kAlertFormatNames = {"json",    "text",   "ntfy", "slack",
                                                               "discord", "gotify", "teams"};
static_assert(kAlertFormatNames.size() == std::to_underlying(AlertFormat::kTeams) + 1U);

bool is_alert_host_in(std::string_view host, std::string_view domain) {
    return host == domain || host.ends_with(fmt::format(".{}", domain));
}

// Mattermost runs under its owner's domain, so only the form of its ids identifies it.
bool is_mattermost_alert_path(std::string_view path) {
    constexpr std::string_view kFolder = "/hooks/";
    constexpr std::size_t kIdLength = 26;
    const std::size_t at = path.rfind(kFolder);
    if (at == std::string_view::npos) return false;
    const std::string_view id = path.substr(at + kFolder.size());
    return id.size() == kIdLength && std::ranges::all_of(id, [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
           });
}

AlertFormat alert_format_of(const http::Url& url) {
    const std::string_view host = url.origin.host;
    const std::string_view target = url.target;
    const std::string_view path = target.substr(0, target.find('?'));
    const std::string_view query = target.substr(path.size());
    if (host.starts_with("ntfy.")) return AlertFormat::kNtfy;
    if (host == "hooks.slack.com" || host == "chat.googleapis.com" ||
        is_mattermost_alert_path(path)) {
        return AlertFormat::kSlack;
    }
    if ((is_alert_host_in(host, "discord.com") || is_alert_host_in(host, "discordapp.com")) &&
        path.contains("/webhooks/")) {
        return path.ends_with("/slack") ? AlertFormat::kSlack : AlertFormat::kDiscord;
    }
    if (path.ends_with("/message") && (query.starts_with("?token=") || query.contains("&token="))) {
        return AlertFormat::kGotify;
    }
    // The hosts of Teams' workflows have changed more than once, but this path has not.
    if (path.ends_with("/triggers/manual/paths/invoke")) return AlertFormat::kTeams;
    return AlertFormat::kJson;
}

// A service of the other kind answers with 200 too, so a test would not show the mistake.
Result<void> check_kind_of_alert_url(const http::Url& url, bool is_heartbeat) {
    const AlertFormat format = alert_format_of(url);
    // ntfy can notice silence, with a delayed message that each request postpones.
    if (is_heartbeat && format != AlertFormat::kJson && format != AlertFormat::kNtfy) {
        return fail(Code::kInvalid,
                    "this URL takes messages, and cannot notice that heartbeats stop: use it for "
                    "alarms");
    }
    if (!is_heartbeat && (url.origin.host == "hc-ping.com" || url.target.contains("/api/push/"))) {
        return fail(Code::kInvalid,
                    "this URL is for a heartbeat (-heartbeat): its service would take each alarm "
                    "as a sign that all is well. If it is your own receiver, put json+ before it");
    }
    return {};
}

// These would take the title and the severity for recipients, and may exit with 0 all the same.
bool is_mailer_named_as_alert(std::string_view path) {
    constexpr std::array<std::string_view, 7> kMailers = {"sendmail", "mail",  "mailx", "s-nail",
                                                          "msmtp",    "ssmtp", "mutt"};
    return std::ranges::contains(kMailers, path.substr(path.rfind('/') + 1));
}

// Removes "FORMAT+" from the beginning of `text`, if it is there.
Result<std::optional<AlertFormat>> take_alert_format(std::string_view* text) {
    const std::size_t plus = text->find_first_of("+:/");
    if (plus == std::string_view::npos || (*text)[plus] != '+') return std::nullopt;
    const std::string name = base::lower_case(text->substr(0, plus));
    const auto position = std::ranges::find(kAlertFormatNames, name) - kAlertFormatNames.begin();
    if (std::cmp_equal(position, kAlertFormatNames.size())) {
        return fail(Code::kInvalid, fmt::format("the format before the + of the URL is none of {}",
                                                fmt::join(kAlertFormatNames, ", ")));
    }
    text->remove_prefix(plus + 1);
    return static_cast<AlertFormat>(position);
}

// Members exchange and save the ids, so every release must compute the same ones.
std::uint64_t alert_id_of(const AlertDestination& destination) {
    const std::string text =
        destination.program.empty()
            ? fmt::format(
                  "{}\n{}\n{}",
                  destination.is_heartbeat ? "heartbeat" : name_of_alert_format(destination.format),
                  destination.address.url.text(), destination.address.login)
            : "program\n" + destination.program;
    return base::get_be64(crypto::sha256(base::as_bytes(text)).data());
}

}  // namespace

std::string_view name_of_alert_format(AlertFormat format) {
    return kAlertFormatNames.at(std::to_underlying(format));
}

Result<AlertDestination> parse_alert_url(std::string name, std::string_view text,
                                         bool is_heartbeat) {
    text = base::trim_whitespace(text);
    if (text.starts_with('/') && !is_heartbeat) {
        return fail(Code::kInvalid,
                    "a program can only be named in the node's own settings: start the node with "
                    "-alert PATH");
    }
    TRY_ASSIGN(const std::optional<AlertFormat> format, take_alert_format(&text));
    if (format && is_heartbeat) {
        return fail(Code::kInvalid, "a heartbeat has no format: begin its URL with http");
    }
    AlertDestination destination{.name = std::move(name), .is_heartbeat = is_heartbeat};
    TRY_ASSIGN(destination.address, parse_webhook_url(text));
    const http::Url& url = destination.address.url;
    if (!format) {
        TRY(check_kind_of_alert_url(url, is_heartbeat));
    }
    if (!is_heartbeat) destination.format = format.value_or(alert_format_of(url));
    destination.shown = shown_url(url);
    destination.id = alert_id_of(destination);
    return destination;
}

Result<AlertDestination> parse_node_alert(std::string_view text, bool is_heartbeat) {
    text = base::trim_whitespace(text);
    AlertDestination destination{
        .name = std::string(is_heartbeat ? kNodeHeartbeatName : kNodeAlertName)};
    if (!is_heartbeat && text.starts_with('/')) {
        if (is_mailer_named_as_alert(text)) {
            return fail(Code::kInvalid,
                        "a mail program would not know whom to write to: name a script that "
                        "calls it, as docs/guides/alerts.md shows");
        }
        destination.program = destination.shown = text;
        destination.id = alert_id_of(destination);
    } else if (!is_heartbeat && !text.contains("://")) {
        return fail(Code::kInvalid,
                    "give a URL that begins with https:// or http://, or the path of a program "
                    "that begins with /");
    } else {
        TRY_ASSIGN(destination, parse_alert_url(destination.name, text, is_heartbeat));
    }
    destination.is_named_on_node = true;
    return destination;
}

}  // namespace hamster::feed
