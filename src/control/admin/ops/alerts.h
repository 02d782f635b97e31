// The admin operations on the destinations of alerts, to which the store sends its alarms or a
// heartbeat (docs/adr/0137). No response has more of a URL than its origin. Listing and testing
// read this node's own copy of the metadata, so they work without a leader.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"

namespace hamster::admin {

struct AlertInfo {
    std::string name{};
    std::string kind{};
    std::string format{};
    std::string url{};
    std::string source{};
    bool has_ca = false;
    std::optional<std::string> delivered{};
    std::string error{};
    std::string sender{};

    [[nodiscard]] bool is_heartbeat() const { return kind == "heartbeat"; }
    Fields fields() {
        return {{"name", &name, "The name of the destination."},
                Field("kind", &kind, "What it gets.").values("alarms|heartbeat"),
                Field("format", &format,
                      "The form of its messages. Empty for a heartbeat, or if its URL is lost.")
                    .values("json|text|ntfy|slack|discord|gotify|teams|program"),
                {"url", &url, "The address without what may be secret, or the program's path."},
                Field("source", &source, "`node`: it is in the settings of the node that answers.")
                    .values("stored|node"),
                {"has_ca", &has_ca, "It has its own certificates to trust."},
                {"delivered", &delivered,
                 "When an alert or a heartbeat last arrived. Tests do not count."},
                {"error", &error, "Why the latest attempt failed. Empty: it did not."},
                {"sender", &sender, "The node that made that attempt."}};
    }
};
struct AlertList {
    std::vector<AlertInfo> alerts{};
    Fields fields() {
        return {{"alerts", &alerts, "The stored destinations, and then those of this node."}};
    }
};
runtime::Task<Result<AlertList>> list_alerts(AlertCall* node, Nothing request);

struct AlertRequest {
    std::string name{};
    std::string url{};
    bool is_heartbeat = false;
    std::string ca{};  // PEM; the wrong file may hold a key
    bool skips_test = false;
    Caller caller = nullptr;
    Fields fields() {
        return {
            {"name", &name, "The name of the destination. One that exists is replaced.", kRequired},
            {"url", &url, "Where alerts go. A format and `+` may stand before it.",
             kRequired | kSecret | kUrl},
            {"is_heartbeat", &is_heartbeat,
             "It gets a request each minute while all is well, and no alarms."},
            {"ca", &ca, "The certificates to trust there, in PEM. Empty: those of the system.",
             kSecret},
            {"skips_test", &skips_test, "Store it without a test."}};
    }
};
struct SavedAlert {
    AlertInfo alert{};
    bool is_new = false;
    bool is_changed = false;
    bool is_tested = false;
    std::optional<std::string> warning{};
    Fields fields() {
        return {{"alert", &alert, "The destination as it is now."},
                {"is_new", &is_new, "There was none of this name."},
                {"is_changed", &is_changed, "There was one of this name, and it was different."},
                {"is_tested", &is_tested, "A test has arrived there."},
                {"warning", &warning, "It is done, but the old destination could not be told."}};
    }
};
runtime::Task<Result<SavedAlert>> put_alert(AlertCall* node, AlertRequest request);

struct AlertName {
    using Listed = AlertInfo;
    std::string name{};
    Fields fields() { return {{"name", &name, "The name of the destination.", kRequired}}; }
};
struct RemovedAlert {
    std::optional<std::string> warning{};
    Fields fields() {
        return {{"warning", &warning, "It is done, but the destination could not be told."}};
    }
};
runtime::Task<Result<RemovedAlert>> remove_alert(AlertCall* node, AlertName request);

// A failed test is a normal response, not an error.
struct AlertTest {
    std::string name{};
    bool has_arrived = false;
    std::uint32_t status = 0;
    std::string error{};
    Fields fields() {
        return {{"name", &name, "The name of the destination."},
                {"has_arrived", &has_arrived, "It has taken the test."},
                {"status", &status, "The HTTP status of the answer. 0: none came."},
                {"error", &error, "Why the test failed."}};
    }
};
runtime::Task<Result<AlertTest>> test_alert(AlertCall* node, AlertName request);

std::vector<Operation> alerts_operations();

}  // namespace hamster::admin
