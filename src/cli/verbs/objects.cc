// objects: which objects are at risk or lost. One page at a time comes and goes, so memory does not
// grow with what is stored.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/text/loss_records.h"
#include "cli/text/shown_text.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

std::string line_of(const json::object& object) {
    const std::string version = text_of(object, "version_id");
    const std::string state = text_of(object, "state");
    // What is lost is named by its version id, whatever that is.
    return fmt::format(
        "{:<12} {}/{}{}{}\n", state, text_of(object, "bucket"), shown_text(text_of(object, "key")),
        version == "null" && state != "lost" ? std::string() : "  version " + version,
        is_known(object, "accepted") ? "  accepted " + text_of(object, "accepted") : "");
}

// Writes lines, or a JSON document without its last brace, piece by piece.
class Listing {
  public:
    Listing(std::ostream* out, bool is_json) : out_(out), is_json_(is_json) {
        if (is_json_) *out_ << R"({"objects":[)";
    }
    void add(const json::object& object) {
        if (is_json_) {
            *out_ << (count_ == 0 ? "\n" : ",\n") << json::serialize(object);
        } else {
            *out_ << line_of(object);
        }
        ++count_;
    }
    void end() {
        if (is_json_) {
            *out_ << "]";
        } else if (count_ == 0) {
            *out_ << "There are none.\n";
        }
    }

  private:
    std::ostream* out_;
    const bool is_json_;
    std::uint64_t count_ = 0;
};

}  // namespace

int run_objects(const Args& args, Terminal& terminal) {
    const bool wants_all = !args.is_on("at-risk") && !args.is_on("lost");
    json::object wanted{{"at_risk", wants_all || args.is_on("at-risk")},
                        {"lost", wants_all || args.is_on("lost")}};
    Listing listing(&terminal.out, args.is_on("json"));
    for (;;) {
        const auto page = ask_node(args.at("data-dir"), "POST", "/v1/objects/unsafe", wanted);
        if (!page) return report_failure(terminal, page.error());
        const json::value* found = page->if_contains("objects");
        const json::array* objects = found == nullptr ? nullptr : found->if_array();
        if (objects == nullptr) {
            return report_failure(terminal, {Code::kCorrupt, "the node's answer names no objects"});
        }
        for (const json::value& object : *objects) {
            if (object.is_object()) listing.add(object.get_object());
        }
        terminal.out << std::flush;
        if (!is_known(*page, "next")) break;
        wanted["after"] = page->at("next");
    }
    listing.end();
    if (wants_all || args.is_on("lost")) {
        const LossForm form = args.is_on("json") ? LossForm::kJson : LossForm::kText;
        const auto printed = print_loss_records(args.at("data-dir"), "", form, terminal.out);
        if (!printed) return report_failure(terminal, printed.error());
    }
    if (args.is_on("json")) terminal.out << "}\n";
    return kExitOk;
}

}  // namespace hamster::cli
