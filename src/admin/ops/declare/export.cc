#include "admin/ops/declare/export.h"

#include <utility>

#include "admin/identities.h"
#include "admin/ops/metadata_calls.h"
#include "iam/giving.h"
#include "transfer/declaration/file.h"
#include "transfer/declaration/of_store.h"

namespace hamster::admin {

namespace {

constexpr const char* kHeadOfDeclaration =
    "# The settings and identities of a Hamster store, for `hamster apply`.\n"
    "# Secrets are left out. Set the variable of each `env`, or remove its line to keep the\n"
    "# secret that the store has. Objects, the audit export and a second site are not in here.\n";

}  // namespace

runtime::Task<Result<ExportedDeclaration>> export_declaration(UsersCall* node,
                                                              DeclarationQuestion request) {
    // It shows what many permissions guard, and a policy may deny one of those.
    if (!iam::has_all_admin_actions(request.caller)) {
        const iam::Fault denied(iam::kAccessDenied,
                                "an export shows all users, policies and buckets. It needs root, "
                                "or admin:* and admin:CreateJoinToken without a condition");
        co_return std::unexpected(denied.as_error());
    }
    std::function<Result<ExportedDeclaration>(const meta::View&)> read =
        [secrets = node->identities->key_maker().secrets](
            const meta::View& view) -> Result<ExportedDeclaration> {
        TRY_ASSIGN(const auto declaration, transfer::declaration_of(view, *secrets));
        return ExportedDeclaration{kHeadOfDeclaration + transfer::declaration_text(declaration)};
    };
    auto answer = co_await read_on_pool<ExportedDeclaration>(node, std::move(read));
    co_return answer;
}

}  // namespace hamster::admin
