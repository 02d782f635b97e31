#include "declaration/apply/export.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "crypto/digest.h"
#include "declaration/apply/plan.h"
#include "declaration/file.h"
#include "declaration/of_store.h"
#include "meta/apply/dry_run.h"

namespace hamster::declaration {

namespace {

constexpr const char* kHeadOfDeclaration =
    "# The settings and identities of a Hamster store, for `hamster apply`.\n"
    "# Secrets are left out. Set the variable of each `env`, or remove its line to keep the\n"
    "# secret that the store has. Objects, the audit export and a second site are not in here.\n";

constexpr std::size_t kMostExportWarnings = 100;

// Makes up a well-formed secret for one of the export's variables, for the trial below.
Result<std::string> secret_for_trial(const std::string& reference) {
    const std::string random = crypto::sha256(base::as_bytes(reference));
    if (reference.starts_with("env:WEBHOOK_URL")) return "https://webhook.example/events";
    if (reference.starts_with("env:ALERT_URL")) return "https://alerts.example/store";
    if (reference.starts_with("env:WEBHOOK_SECRET"))
        return "whsec_" + base::base64_encode(base::as_bytes(random));
    return base::hex_encode(base::as_bytes(random));
}

// Tries the export on an empty store in memory, so that the operator learns now what would be
// refused, and not when the old store is gone.
Result<std::vector<std::string>> obstacles_to(const Node* node, const std::string& text) {
    const DeclarationFile file = read_declaration(text, secret_for_trial);
    // The errors without and with -force.
    std::vector<DeclarationFault> plain = file.faults;
    std::vector<DeclarationFault> forced = file.faults;
    if (file.faults.empty()) {
        TRY_ASSIGN(meta::View view, meta::view_of_new_store(node->metadata->cluster_time_now_ms()));
        PlanContext at{node, &file.declaration, std::move(view), nullptr, false, 0};
        TRY_ASSIGN(DeclarationIndex survey, DeclarationIndex::of(at.view, file.declaration));
        at.survey = std::make_shared<const DeclarationIndex>(std::move(survey));
        TRY_ASSIGN(plain, faults_of(at));
        at.is_forced = true;
        if (!plain.empty()) {
            TRY_ASSIGN(forced, faults_of(at));
        }
    }
    std::vector<std::string> warnings;
    for (const DeclarationFault& fault : plain) {
        if (warnings.size() == kMostExportWarnings) break;
        const bool stays = std::ranges::contains(forced, fault.line, &DeclarationFault::line);
        warnings.push_back(fmt::format("a new store {} line {}{}: {}", stays ? "refuses" : "takes",
                                       fault.line, stays ? "" : " only with -force", fault.text));
    }
    return warnings;
}

}  // namespace

Result<Export> export_of(const Node* node, const meta::View& view) {
    TRY_ASSIGN(auto declaration, declaration_of(view, *node->key_maker->secrets));
    TRY(leave_out_dead_references(view, &declaration));
    Export file{kHeadOfDeclaration + declaration_text(declaration)};
    TRY_ASSIGN(file.warnings, obstacles_to(node, file.text));
    return file;
}

}  // namespace hamster::declaration
