#include "admin/ops/declare/export.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "admin/backend.h"
#include "admin/declare.h"
#include "admin/identities.h"
#include "admin/ops/declare/plan.h"
#include "admin/ops/metadata_calls.h"
#include "base/encoding.h"
#include "crypto/digest.h"
#include "declaration/file.h"
#include "declaration/of_store.h"
#include "iam/privilege_escalation.h"
#include "meta/apply/dry_run.h"

namespace hamster::admin {

namespace {

constexpr const char* kHeadOfDeclaration =
    "# The settings and identities of a Hamster store, for `hamster apply`.\n"
    "# Secrets are left out. Set the variable of each `env`, or remove its line to keep the\n"
    "# secret that the store has. Objects, the audit export and a second site are not in here.\n";

constexpr std::size_t kMostExportWarnings = 100;

// A value of the kind that the variables of an export are for.
Result<std::string> secret_for_trial(const std::string& reference) {
    const std::string random = crypto::sha256(base::as_bytes(reference));
    if (reference.starts_with("env:WEBHOOK_URL")) return "https://webhook.example/events";
    if (reference.starts_with("env:WEBHOOK_SECRET"))
        return "whsec_" + base::base64_encode(base::as_bytes(random));
    return base::hex_encode(base::as_bytes(random));
}

// People learn it now, and not when the old store is gone. So the export is tried on a new store.
Result<std::vector<std::string>> obstacles_to(Backend* node, const std::string& text) {
    const declaration::DeclarationFile file = declaration::read_declaration(text, secret_for_trial);
    std::vector<declaration::DeclarationFault> plain = file.faults;
    std::vector<declaration::DeclarationFault> forced = file.faults;
    if (file.faults.empty()) {
        TRY_ASSIGN(meta::View view, meta::view_of_new_store(node->metadata->stamp_now()));
        declare::PlanContext at{node, &file.declaration, std::move(view), nullptr, false, 0};
        TRY_ASSIGN(declare::DeclarationIndex survey,
                   declare::DeclarationIndex::of(at.view, file.declaration));
        at.survey = std::make_shared<const declare::DeclarationIndex>(std::move(survey));
        TRY_ASSIGN(plain, declare::faults_of(at));
        at.is_forced = true;
        if (!plain.empty()) {
            TRY_ASSIGN(forced, declare::faults_of(at));
        }
    }
    std::vector<std::string> warnings;
    for (const declaration::DeclarationFault& fault : plain) {
        if (warnings.size() == kMostExportWarnings) break;
        const bool stays =
            std::ranges::contains(forced, fault.line, &declaration::DeclarationFault::line);
        warnings.push_back(fmt::format("a new store {} line {}{}: {}", stays ? "refuses" : "takes",
                                       fault.line, stays ? "" : " only with -force", fault.text));
    }
    return warnings;
}

}  // namespace

runtime::Task<Result<ExportedDeclaration>> export_declaration(WholeNodeCall* node,
                                                              DeclarationQuestion request) {
    // It shows what many permissions guard, and a policy may deny one of those.
    if (!iam::has_all_admin_actions(request.caller)) {
        const iam::Fault denied(iam::kAccessDenied,
                                "an export shows all users, policies and buckets. It needs root, "
                                "or admin:* and admin:CreateJoinToken without a condition");
        co_return std::unexpected(denied.as_error());
    }
    std::function<Result<ExportedDeclaration>(const meta::View&)> read =
        [whole = node->whole](const meta::View& view) -> Result<ExportedDeclaration> {
        TRY_ASSIGN(auto declaration,
                   declaration::declaration_of(view, *whole->identities->key_maker().secrets));
        TRY(declaration::leave_out_dead_references(view, &declaration));
        ExportedDeclaration file{kHeadOfDeclaration + declaration::declaration_text(declaration)};
        TRY_ASSIGN(file.warnings, obstacles_to(whole, file.text));
        return file;
    };
    auto answer = co_await read_on_pool<ExportedDeclaration>(node, std::move(read));
    co_return answer;
}

std::vector<Operation> export_operations() {
    return {
        declare_operation("ExportDeclaration", "POST /v1/declaration", kReads | kLongResponse,
                          export_declaration,
                          "Write buckets, users and settings as a file, without secrets. Needs all "
                          "admin actions"),
    };
}

}  // namespace hamster::admin
