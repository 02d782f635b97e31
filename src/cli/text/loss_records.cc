#include "cli/text/loss_records.h"

#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <ostream>
#include <utility>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/text/csv_text.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

std::string loss_record_text(const json::object& loss, LossForm form, bool is_first) {
    if (form == LossForm::kJson) {
        return (is_first ? ",\n\"losses\":[\n" : ",\n") + json::serialize(loss);
    }
    if (form == LossForm::kCsv) {
        return fmt::format("loss,{},{},,{},,,,,,,,,,{},{}\r\n", csv_text(text_of(loss, "key")),
                           text_of(loss, "version_id"), number_of(loss, "bytes"),
                           text_of(loss, "time"), text_of(loss, "action"));
    }
    return fmt::format("{}{}  {:<13}  {}\n",
                       is_first ? "\nWhat was done about lost versions:\n" : "",
                       text_of(loss, "time"), text_of(loss, "action"), version_label(loss));
}

}  // namespace

std::string version_label(const json::object& version) {
    return fmt::format("{}/{}  version {}", text_of(version, "bucket"),
                       shown_text(text_of(version, "key")), text_of(version, "version_id"));
}

Result<void> print_loss_records(const std::string& data_dir, const std::string& bucket,
                                LossForm form, std::ostream& out) {
    json::object wanted;
    if (!bucket.empty()) wanted["bucket"] = bucket;
    bool is_first = true;
    for (;;) {
        const auto page = ask_node(data_dir, "POST", "/v1/losses", wanted);
        // A node of an earlier release has no such record.
        if (!page && page.error().context == "this node does not know /v1/losses") return {};
        if (!page) return std::unexpected(page.error());
        const json::value* losses = page->if_contains("losses");
        if (losses == nullptr || !losses->is_array()) {
            return fail(Code::kCorrupt, "the node's answer names no losses");
        }
        for (const json::value& loss : losses->get_array()) {
            out << loss_record_text(loss.as_object(), form, std::exchange(is_first, false));
        }
        if (!is_known(*page, "next")) break;
        wanted["after"] = page->at("next");
    }
    if (form == LossForm::kJson && !is_first) out << "]";
    return {};
}

}  // namespace hamster::cli
