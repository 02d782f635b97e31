// The comparison of a bucket with its copy: its pages, their sum, and the words for it. The console
// gets the last two from the node. The CLI calls this itself, so it also works with a node of an
// older release. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/ops/transfer/report_verdict.h"

namespace hamster::transfer {
struct ComparedPage;
}

namespace hamster::admin {

struct LinkDifference {
    std::string kind{};  // link_comparison.cc has their table
    std::string key{};
    std::string version_id{};
    std::string text{};
    std::string label{};  // these two of the kind
    std::string tone{};   // neutral, warning or danger. The last is a fault
    // It is shown although nobody has asked for all.
    [[nodiscard]] bool matters() const;
    Fields fields() {
        return {{"kind", &kind}, {"key", &key},     {"version_id", &version_id},
                {"text", &text}, {"label", &label}, {"tone", &tone}};
    }
};

struct LinkComparison;
struct LinkTotals {
    std::uint64_t equal = 0;
    std::uint64_t equal_bytes = 0;
    std::map<std::string, std::uint64_t> differences{};  // by kind
    bool can_mend = false;                               // it may help to offer all versions again

    void add(const LinkComparison& page);
    // The two sides are not known to be equal. What is not sent yet counts too.
    [[nodiscard]] bool has_fault() const;
    // Its text has the counts. `is_disabled`: all rules of the link are.
    [[nodiscard]] ReportVerdict verdict(bool is_disabled) const;
    Fields fields() {
        return {{"equal", &equal},
                {"equal_bytes", &equal_bytes},
                {"differences", &differences},
                {"can_mend", &can_mend}};
    }
};

struct LinkComparison {
    std::uint64_t equal = 0;
    std::uint64_t equal_bytes = 0;
    std::vector<LinkDifference> differences{};
    std::string next{};  // empty: this is the end
    // Of all pages so far, if each request has brought the totals of the page before.
    std::optional<LinkTotals> totals{};
    std::optional<ReportVerdict> verdict{};  // of these, at the end
    Fields fields() {
        return {{"equal", &equal}, {"equal_bytes", &equal_bytes}, {"differences", &differences},
                {"next", &next},   {"totals", &totals},           {"verdict", &verdict}};
    }
};
// `before`: nullopt if the earlier pages are not known.
LinkComparison link_comparison(const transfer::ComparedPage& page, std::optional<LinkTotals> before,
                               bool is_disabled);

}  // namespace hamster::admin
