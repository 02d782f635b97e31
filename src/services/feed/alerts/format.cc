#include "feed/alerts/format.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <ranges>

#include "base/ascii_case.h"
#include "base/assert.h"
#include "base/display_escape.h"
#include "base/encoding.h"

namespace hamster::feed {

namespace {

using AlertEvent = AlertItem::Event;

constexpr std::size_t kAlertTitleBytes = 200;
constexpr std::size_t kAlertNodeNameBytes = 64;
// One such line fits into the smallest of the limits below, together with a title and a summary.
constexpr std::size_t kAlertLineBytes = 1000;
constexpr std::size_t kPlainAlertBytes = 16U << 10U;
// ntfy turns a message of more than 4,096 bytes into an attachment.
constexpr std::size_t kNtfyAlertBytes = 4000;
// Older Mattermost servers split a message at 4,000 characters.
constexpr std::size_t kSlackAlertBytes = 3500;
// Discord refuses more than 2,000 characters, also at its endpoint for Slack's format.
constexpr std::size_t kDiscordAlertBytes = 1900;
// Teams takes 28 KB, most of which goes to the JSON around each line if the lines are short.
constexpr std::size_t kTeamsAlertBytes = 3000;

bool continues_alert_character(char byte) {
    return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
}

std::string cut_for_alert(std::string text, std::size_t most_bytes) {
    constexpr std::string_view kCut = "...";
    HAMSTER_ASSERT(most_bytes >= kCut.size(), most_bytes);
    if (text.size() <= most_bytes) return text;
    std::size_t end = most_bytes - kCut.size();
    while (end > 0 && continues_alert_character(text[end])) --end;
    text.resize(end);
    return text.append(kCut);
}

// Slack reads <...> as a link or a mention. Mattermost and Rocket.Chat read @name as a mention,
// unless a zero-width space follows the @.
std::string escape_alert_for_slack(std::string_view text) {
    std::string out;
    for (const char c : text) {
        switch (c) {
            case '&':
                out += "&amp;";
                break;
            case '<':
                out += "&lt;";
                break;
            case '>':
                out += "&gt;";
                break;
            case '@':
                out += "@\xE2\x80\x8B";
                break;
            default:
                out += c;
        }
    }
    return out;
}

std::string alert_title_in_ascii(std::string title) {
    std::erase_if(title, continues_alert_character);
    std::ranges::replace_if(
        title, [](char c) { return static_cast<unsigned char>(c) >= 0x80U; }, '?');
    return title;
}

bool is_alert_item_over(const AlertItem& item) {
    return item.event == AlertEvent::kEnded || item.event == AlertEvent::kCameAndWent;
}

std::string alert_severity(const AlertMessage& message) {
    std::string worst = message.kind == AlertMessage::Kind::kChange ? "warning" : "ok";
    for (const AlertItem& item : message.items) {
        if (!is_alert_item_over(item) && worst != "critical") worst = item.severity;
    }
    return worst;
}

std::string alert_title(const AlertMessage& message, std::string_view node) {
    const std::string start = fmt::format("Hamster {}: ", alert_line(node, kAlertNodeNameBytes));
    if (message.kind == AlertMessage::Kind::kTest) return start + "test";
    if (message.kind == AlertMessage::Kind::kChange) return start + "alerts are being changed";
    if (message.items.empty()) return start + "alarms";
    const AlertItem& first = message.items.front();
    const std::size_t others = message.items.size() - 1;
    const std::string end = others == 0 ? "" : fmt::format(" (and {} more)", others);
    const std::string head = is_alert_item_over(first) ? "ENDED" : base::upper_case(first.severity);
    return alert_line(fmt::format("{}{}: {}", start, head, first.text),
                      kAlertTitleBytes - end.size()) +
           end;
}

std::string alert_item_head(const AlertItem& item) {
    std::string severity = base::upper_case(item.severity);
    switch (item.event) {
        case AlertEvent::kBegan:
            break;
        case AlertEvent::kWorsened:
            return "WORSE, now " + severity;
        case AlertEvent::kContinues:
            return "STILL " + severity;
        case AlertEvent::kEnded:
            return "ENDED";
        case AlertEvent::kCameAndWent:
            return "CAME AND WENT";
    }
    return severity;
}

std::string_view alert_event_name(AlertEvent event) {
    switch (event) {
        case AlertEvent::kBegan:
            break;
        case AlertEvent::kWorsened:
            return "worsened";
        case AlertEvent::kContinues:
            return "continues";
        case AlertEvent::kEnded:
            return "ended";
        case AlertEvent::kCameAndWent:
            return "came_and_went";
    }
    return "began";
}

std::string_view alert_kind_name(AlertMessage::Kind kind) {
    if (kind == AlertMessage::Kind::kAlarms) return "alarms";
    return kind == AlertMessage::Kind::kTest ? "test" : "change";
}

std::string active_alarms_of_alert(std::uint64_t active) {
    if (active == 0) return "No alarm is active.";
    return fmt::format("{} {} active. See `hamster status`.", active,
                       active == 1 ? "alarm is" : "alarms are");
}

// Writes the body of a message. To fit its limit it leaves out the meanings, then the actions, and
// then the last items.
class AlertBodyWriter {
  public:
    explicit AlertBodyWriter(std::size_t most_bytes, bool is_for_slack = false)
        : most_bytes_(most_bytes), is_for_slack_(is_for_slack) {}

    [[nodiscard]] std::string write(const AlertMessage& message) const {
        if (message.kind == AlertMessage::Kind::kTest)
            return "This is a test. Alarms of this store will arrive here.";
        if (message.kind == AlertMessage::Kind::kChange) return line(message.change);
        const std::string end = active_alarms_of_alert(message.active);
        for (const Detail detail : {Detail::kAll, Detail::kActions, Detail::kTexts}) {
            std::string body;
            for (const AlertItem& item : message.items) body += paragraph(item, detail);
            if (body.size() + end.size() <= most_bytes_) return body + end;
        }
        std::string body;
        std::size_t left = message.items.size();
        const auto rest = [&] { return fmt::format("and {} more\n\n{}", left, end); };
        for (const AlertItem& item : message.items) {
            const std::string next = paragraph(item, Detail::kTexts);
            if (body.size() + next.size() + rest().size() > most_bytes_) break;
            body += next;
            --left;
        }
        return body + rest();
    }

  private:
    enum class Detail : std::uint8_t { kAll, kActions, kTexts };

    [[nodiscard]] std::string line(std::string_view text) const {
        std::string plain = alert_line(text, kAlertLineBytes);
        if (!is_for_slack_) return plain;
        return cut_for_alert(escape_alert_for_slack(plain), kAlertLineBytes);
    }
    [[nodiscard]] std::string paragraph(const AlertItem& item, Detail detail) const {
        std::string out = line(fmt::format("{}: {}.", alert_item_head(item), item.text));
        out += item.is_flapping ? " It comes and goes.\n" : "\n";
        if (detail == Detail::kAll && !item.meaning.empty()) out += line(item.meaning) + "\n";
        if (detail != Detail::kTexts && !item.action.empty()) {
            out += line("What to do: " + item.action) + "\n";
        }
        return out + "\n";
    }

    std::size_t most_bytes_;
    bool is_for_slack_;
};

// For the formats that have no field for a title.
std::string alert_with_title(const AlertMessage& message, std::string title, std::size_t most_bytes,
                             bool is_for_slack = false) {
    if (is_for_slack) title = cut_for_alert(escape_alert_for_slack(title), kAlertTitleBytes);
    title += "\n\n";
    return title + AlertBodyWriter(most_bytes - title.size(), is_for_slack).write(message);
}

boost::json::object alert_as_json(const AlertMessage& message, const AlertSender& sender,
                                  const AlertText& text) {
    boost::json::array alarms;
    for (const AlertItem& item : message.items) {
        alarms.push_back(boost::json::object{{"event", alert_event_name(item.event)},
                                             {"name", base::as_valid_utf8(item.name)},
                                             {"severity", base::as_valid_utf8(item.severity)},
                                             {"subject", base::as_valid_utf8(item.subject)},
                                             {"text", base::as_valid_utf8(item.text)},
                                             {"meaning", base::as_valid_utf8(item.meaning)},
                                             {"action", base::as_valid_utf8(item.action)},
                                             {"manual", base::as_valid_utf8(item.manual)},
                                             {"began", base::iso8601(item.began_ms)},
                                             {"is_flapping", item.is_flapping}});
    }
    return {{"version", 1},
            {"kind", alert_kind_name(message.kind)},
            {"cluster", sender.cluster},
            {"node", base::as_valid_utf8(sender.node)},
            {"time", base::iso8601(sender.now_ms)},
            {"severity", text.severity},
            {"title", text.title},
            {"text", text.body},
            {"active", message.active},
            {"alarms", std::move(alarms)}};
}

// A workflow of Teams accepts any JSON, but posts only an Adaptive Card. Unlike a TextBlock, a
// TextRun is not read as Markdown.
boost::json::object alert_as_card(std::string_view title_and_body) {
    boost::json::array blocks;
    for (const auto line : std::views::split(title_and_body, '\n')) {
        if (line.empty()) continue;
        boost::json::object run{{"type", "TextRun"}, {"text", std::string_view(line)}};
        if (blocks.empty()) run["weight"] = "Bolder";
        boost::json::object block;
        block["type"] = "RichTextBlock";
        block["inlines"].emplace_array().emplace_back(std::move(run));
        blocks.emplace_back(std::move(block));
    }
    boost::json::object card{
        {"type", "AdaptiveCard"}, {"version", "1.2"}, {"body", std::move(blocks)}};
    boost::json::object attachment{{"contentType", "application/vnd.microsoft.card.adaptive"},
                                   {"content", std::move(card)}};
    boost::json::object message;
    message["type"] = "message";
    message["attachments"].emplace_array().emplace_back(std::move(attachment));
    return message;
}

AlertRequest json_alert_request(const boost::json::object& body) {
    return {{{"Content-Type", "application/json"}}, boost::json::serialize(body)};
}

AlertRequest text_alert_request(std::string body) {
    return {{{"Content-Type", "text/plain; charset=utf-8"}}, std::move(body)};
}

int alert_priority(const AlertText& text, int critical, int warning, int ok) {
    if (text.severity == "critical") return critical;
    return text.severity == "warning" ? warning : ok;
}

}  // namespace

std::string alert_line(std::string_view text, std::size_t most_bytes) {
    const std::string valid = base::as_valid_utf8(text);
    std::string line;
    for (std::string_view rest = valid; !rest.empty();) {
        const std::size_t control = base::control_bytes(rest);
        line += control > 0 ? ' ' : rest.front();
        rest.remove_prefix(std::max<std::size_t>(control, 1));
    }
    return cut_for_alert(std::move(line), most_bytes);
}

AlertText alert_text(const AlertMessage& message, std::string_view node) {
    return {alert_title(message, node), alert_severity(message),
            AlertBodyWriter(kPlainAlertBytes).write(message)};
}

AlertRequest format_alert(const AlertMessage& message, const AlertSender& sender,
                          const AlertDestination& destination) {
    const AlertText text = alert_text(message, sender.node);
    boost::json::object body;
    switch (destination.format) {
        case AlertFormat::kText:
            return text_alert_request(alert_with_title(message, text.title, kPlainAlertBytes));
        case AlertFormat::kNtfy: {
            AlertRequest request =
                text_alert_request(AlertBodyWriter(kNtfyAlertBytes).write(message));
            request.headers.emplace_back("Title", alert_title_in_ascii(text.title));
            request.headers.emplace_back("Priority", std::to_string(alert_priority(text, 5, 4, 3)));
            return request;
        }
        case AlertFormat::kJson:
            body = alert_as_json(message, sender, text);
            break;
        case AlertFormat::kSlack: {
            const bool is_discord = destination.address.url.target.contains("/webhooks/");
            body["text"] = alert_with_title(
                message, text.title, is_discord ? kDiscordAlertBytes : kSlackAlertBytes, true);
            break;
        }
        case AlertFormat::kDiscord:
            body["content"] = alert_with_title(message, text.title, kDiscordAlertBytes);
            body["allowed_mentions"].emplace_object()["parse"].emplace_array();
            break;
        case AlertFormat::kGotify:
            body["title"] = text.title;
            body["message"] = text.body;
            body["priority"] = alert_priority(text, 8, 5, 2);
            break;
        case AlertFormat::kTeams:
            body = alert_as_card(alert_with_title(message, text.title, kTeamsAlertBytes));
            break;
    }
    return json_alert_request(body);
}

}  // namespace hamster::feed
