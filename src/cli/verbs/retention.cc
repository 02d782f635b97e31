// retention report: which versions of a bucket are locked, and who got past a lock. One page at a
// time comes and goes, so memory does not grow with what is stored. retention release: versions can
// be removed again after a rollback. accept-time: locks count time that the clocks leapt over.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <optional>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/question.h"
#include "cli/text/csv_text.h"
#include "cli/text/loss_records.h"
#include "cli/text/shown_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

enum class Form { kText, kJson, kCsv };

std::string known_text(const json::object& object, std::string_view name) {
    return is_known(object, name) ? text_of(object, name) : std::string();
}

const json::array* array_in(const json::object& object, std::string_view name) {
    const json::value* value = object.if_contains({name.data(), name.size()});
    return value == nullptr ? nullptr : value->if_array();
}

json::array array_or_none(const json::object& object, std::string_view name) {
    const json::array* array = array_in(object, name);
    return array == nullptr ? json::array() : *array;
}

std::string version_line(const json::object& version) {
    std::string lock;
    if (const std::string mode = text_of(version, "mode"); !mode.empty()) {
        lock = fmt::format("{} until {}", mode, known_text(version, "retain_until"));
        if (is_known(version, "retention_since")) {
            lock += fmt::format(", since {}", text_of(version, "retention_since"));
        }
    }
    if (bool_of(version, "legal_hold")) {
        lock += lock.empty() ? "legal hold" : "; legal hold";
        if (is_known(version, "legal_hold_since")) {
            lock += fmt::format(" since {}", text_of(version, "legal_hold_since"));
        }
    }
    if (lock.empty()) lock = "legal hold is off";
    return fmt::format("{:<9} {}  version {}\n          {}\n",
                       bool_of(version, "locked") ? "locked" : "free",
                       shown_text(text_of(version, "key")), text_of(version, "version_id"), lock);
}

std::string line_of_bypass(const json::object& bypass) {
    return fmt::format(
        "{} bypassed governance mode {} times, first at {}. The last time, at {}, {} "
        "{} of {}.\n",
        shown_text(text_of(bypass, "user")), number_of(bypass, "times"), text_of(bypass, "first"),
        text_of(bypass, "last"), text_of(bypass, "last_action"), text_of(bypass, "last_version_id"),
        shown_text(text_of(bypass, "last_key")));
}

std::string rollback_text(const json::object& rollback) {
    return fmt::format("At {} the metadata went back to its state of {} (from a {} of node {}).\n",
                       text_of(rollback, "time"), text_of(rollback, "to"),
                       text_of(rollback, "source"), shown_text(text_of(rollback, "node")));
}

std::string outcome_of_rollback(const json::object& rollback) {
    if (bool_of(rollback, "holds")) return "the bucket is held";
    if (!is_known(rollback, "released")) return "the bucket got object lock later";
    return "the operator released the bucket at " + text_of(rollback, "released");
}

std::string line_of_rollback(const json::object& rollback) {
    return fmt::format("ROLLBACK  {}          Locks that were set in between may be missing; {}.\n",
                       rollback_text(rollback), outcome_of_rollback(rollback));
}

// From "first" to "last" changes may be lost.
std::string csv_of_rollback(const json::object& rollback) {
    return fmt::format("rollback,,,,,,,,,,,,,{},{},{}\r\n", known_text(rollback, "to"),
                       known_text(rollback, "time"), outcome_of_rollback(rollback));
}

constexpr std::string_view kCsvHead =
    "record,key,version_id,latest,size,locked,mode,retain_until,retention_since,legal_hold,"
    "legal_hold_since,bypassed_by,times,first,last,last_action\r\n";

std::string csv_of(const json::object& version) {
    return fmt::format("version,{},{},{},{},{},{},{},{},{},{},,,,,\r\n",
                       csv_text(text_of(version, "key")), text_of(version, "version_id"),
                       bool_of(version, "latest"), number_of(version, "size"),
                       bool_of(version, "locked"), text_of(version, "mode"),
                       known_text(version, "retain_until"), known_text(version, "retention_since"),
                       bool_of(version, "legal_hold"), known_text(version, "legal_hold_since"));
}

std::string csv_of_bypass(const json::object& bypass) {
    return fmt::format("bypass,{},{},,,,,,,,,{},{},{},{},{}\r\n",
                       csv_text(text_of(bypass, "last_key")), text_of(bypass, "last_version_id"),
                       csv_text(text_of(bypass, "user")), number_of(bypass, "times"),
                       text_of(bypass, "first"), text_of(bypass, "last"),
                       text_of(bypass, "last_action"));
}

class Report {
  public:
    Report(std::ostream* out, Form form) : out_(out), form_(form) {
        if (form_ == Form::kJson) *out_ << R"({"versions":[)";
        if (form_ == Form::kCsv) *out_ << kCsvHead;
    }
    void add(const json::object& version) {
        locked_ += bool_of(version, "locked") ? 1 : 0;
        if (form_ == Form::kJson) {
            *out_ << (count_ == 0 ? "\n" : ",\n") << json::serialize(version);
        } else {
            *out_ << (form_ == Form::kCsv ? csv_of(version) : version_line(version));
        }
        ++count_;
    }
    void end(const json::object& last_page) {
        const json::array bypasses = array_or_none(last_page, "bypasses");
        const json::array rollbacks = array_or_none(last_page, "rollbacks");
        if (form_ == Form::kJson) {
            *out_ << "],\n\"bypasses\":" << json::serialize(bypasses)
                  << fmt::format(",\n\"held\":{},\"rollbacks\":{}", bool_of(last_page, "held"),
                                 json::serialize(rollbacks));
            return;
        }
        if (form_ == Form::kText) {
            *out_ << fmt::format("{} versions are locked; {} more had a lock.\n", locked_,
                                 count_ - locked_);
            if (bypasses.empty()) {
                *out_ << (rollbacks.empty() ? "Nobody has ever bypassed governance mode here.\n"
                                            : "No bypass of governance mode is recorded here.\n");
            }
        }
        for (const json::value& bypass : bypasses) {
            const json::object& object = bypass.as_object();
            *out_ << (form_ == Form::kCsv ? csv_of_bypass(object) : line_of_bypass(object));
        }
        for (const json::value& rollback : rollbacks) {
            const json::object& object = rollback.as_object();
            *out_ << (form_ == Form::kCsv ? csv_of_rollback(object) : line_of_rollback(object));
        }
    }

  private:
    std::ostream* out_;
    const Form form_;
    std::uint64_t count_ = 0;
    std::uint64_t locked_ = 0;
};

// The last section, and the end of a JSON document.
int end_with_losses(const Args& args, Form form, Terminal& terminal) {
    const LossForm as = form == Form::kJson  ? LossForm::kJson
                        : form == Form::kCsv ? LossForm::kCsv
                                             : LossForm::kText;
    const auto printed =
        print_loss_records(args.at("data-dir"), args.operands()[0], as, terminal.out);
    if (!printed) return report_failure(terminal, printed.error());
    if (form == Form::kJson) terminal.out << "}\n";
    return kExitOk;
}

}  // namespace

int run_retention_report(const Args& args, Terminal& terminal) {
    if (args.is_on("json") && args.is_on("csv")) {
        terminal.err << "hamster: -json and -csv do not go together\n";
        return kExitUsage;
    }
    const Form form = args.is_on("json")  ? Form::kJson
                      : args.is_on("csv") ? Form::kCsv
                                          : Form::kText;
    json::object wanted{{"bucket", args.operands()[0]}};
    std::optional<Report> report;  // nothing is printed if the first page fails
    for (;;) {
        const auto page = ask_node(args.at("data-dir"), "POST", "/v1/retention", wanted);
        if (!page) return report_failure(terminal, page.error());
        const json::array* versions = array_in(*page, "versions");
        if (versions == nullptr) {
            return report_failure(terminal,
                                  {Code::kCorrupt, "the node's answer names no versions"});
        }
        if (!report) report.emplace(&terminal.out, form);
        for (const json::value& version : *versions) report->add(version.as_object());
        terminal.out << std::flush;
        if (!is_known(*page, "next")) {
            report->end(*page);
            return end_with_losses(args, form, terminal);
        }
        wanted["after"] = page->at("next");
    }
}

int run_retention_release(const Args& args, Terminal& terminal) {
    const std::string& bucket = args.operands()[0];
    json::object wanted{{"bucket", bucket}};
    const auto hold = ask_node(args.at("data-dir"), "POST", "/v1/retention/hold", wanted);
    if (!hold) return report_failure(terminal, hold.error());
    const bool is_held = bool_of(*hold, "held");
    const json::array rollbacks = array_or_none(*hold, "rollbacks");
    if (is_held) {
        for (const json::value& rollback : rollbacks) {
            const json::object& object = rollback.as_object();
            if (bool_of(object, "holds")) terminal.err << rollback_text(object);
        }
        terminal.err << fmt::format(
            "Legal holds, retentions, longer dates and changes of the default retention or the "
            "lifecycle rules from\nthis time may be lost. After the release, clients and lifecycle "
            "rules can delete each version of {}\nthat has no lock now. The release is recorded "
            "for good.\n",
            bucket);
        const std::string question =
            fmt::format("Have you set the missing locks again? Release {}? [y/N] ", bucket);
        if (!args.is_on("force") && !agrees(question, "-force", terminal)) return kExitFailed;
        wanted["rollbacks"] = rollbacks.size();
        const auto done = ask_node(args.at("data-dir"), "POST", "/v1/retention/release", wanted);
        if (!done) return report_failure(terminal, done.error());
    }
    if (args.is_on("json")) {
        terminal.out << json::serialize(json::object{{"bucket", bucket}, {"released", is_held}})
                     << "\n";
    } else {
        terminal.out << bucket
                     << (is_held ? " is released: versions without a lock can be deleted again.\n"
                                 : " is not held: nothing was changed.\n");
    }
    return kExitOk;
}

int run_accept_time(const Args& args, Terminal& terminal) {
    const auto status = ask_node(args.at("data-dir"), "GET", "/v1/status", {});
    if (!status) return report_failure(terminal, status.error());
    const std::uint64_t behind = number_of(*status, "lock_seconds_behind");
    const std::string time = text_of(*status, "time");
    const std::string question = fmt::format(
        "The clocks of the cluster say that it is {}. Locks have counted {} less.\n"
        "If the clocks are right, locks can count this time, too; some may end at once.\n"
        "Is it {}? [y/N] ",
        time, duration_text(behind), time);
    if (!args.is_on("force") && !agrees(question, "-force", terminal)) return kExitFailed;
    const auto accepted =
        ask_node(args.at("data-dir"), "POST", "/v1/time/accept", json::object{{"time", time}});
    if (!accepted) return report_failure(terminal, accepted.error());
    if (args.is_on("json")) {
        terminal.out << json::serialize(json::object{{"time", time}}) << "\n";
    } else {
        terminal.out << fmt::format("Locks count all time until {}.\n", time);
    }
    return kExitOk;
}

}  // namespace hamster::cli
