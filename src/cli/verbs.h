// The table of verbs, and what runs them. A new verb is one row and one function.
#pragma once

#include <span>

#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

std::span<const Verb> verbs();

int run_init(const Args& args, Terminal& terminal);
int run_join(const Args& args, Terminal& terminal);
int run_token(const Args& args, Terminal& terminal);
int run_hold_level(const Args& args, Terminal& terminal);
int run_can_stop(const Args& args, Terminal& terminal);
int run_transfer_leadership(const Args& args, Terminal& terminal);
int run_drain(const Args& args, Terminal& terminal);
int run_undrain(const Args& args, Terminal& terminal);
int run_optimize(const Args& args, Terminal& terminal);
int run_set_profile(const Args& args, Terminal& terminal);
int run_remove(const Args& args, Terminal& terminal);
int run_backup_metadata(const Args& args, Terminal& terminal);
int run_recover(const Args& args, Terminal& terminal);
int run_serve(const Args& args, Terminal& terminal);
int run_objects(const Args& args, Terminal& terminal);
int run_put_back(const Args& args, Terminal& terminal);
int run_accept_loss(const Args& args, Terminal& terminal);
int run_retention_report(const Args& args, Terminal& terminal);
int run_retention_release(const Args& args, Terminal& terminal);
int run_accept_time(const Args& args, Terminal& terminal);
int run_scrub(const Args& args, Terminal& terminal);
int run_status(const Args& args, Terminal& terminal);
int run_user_create(const Args& args, Terminal& terminal);
int run_user_list(const Args& args, Terminal& terminal);
int run_user_disable(const Args& args, Terminal& terminal);
int run_user_enable(const Args& args, Terminal& terminal);
int run_user_delete(const Args& args, Terminal& terminal);
int run_key_create(const Args& args, Terminal& terminal);
int run_kms_create(const Args& args, Terminal& terminal);
int run_kms_disable(const Args& args, Terminal& terminal);
int run_kms_enable(const Args& args, Terminal& terminal);
int run_kms_list(const Args& args, Terminal& terminal);
int run_kms_rotate(const Args& args, Terminal& terminal);
int run_encrypt(const Args& args, Terminal& terminal);
int run_policy_list(const Args& args, Terminal& terminal);
int run_policy_show(const Args& args, Terminal& terminal);
int run_policy_create(const Args& args, Terminal& terminal);
int run_policy_delete(const Args& args, Terminal& terminal);
int run_policy_attach(const Args& args, Terminal& terminal);
int run_policy_detach(const Args& args, Terminal& terminal);
int run_group_list(const Args& args, Terminal& terminal);
int run_group_create(const Args& args, Terminal& terminal);
int run_group_delete(const Args& args, Terminal& terminal);
int run_group_add(const Args& args, Terminal& terminal);
int run_group_remove(const Args& args, Terminal& terminal);
int run_group_attach(const Args& args, Terminal& terminal);
int run_group_detach(const Args& args, Terminal& terminal);
int run_oidc_list(const Args& args, Terminal& terminal);
int run_oidc_add(const Args& args, Terminal& terminal);
int run_oidc_remove(const Args& args, Terminal& terminal);
int run_policy_test(const Args& args, Terminal& terminal);
int run_settings_show(const Args& args, Terminal& terminal);
int run_settings_set(const Args& args, Terminal& terminal);
int run_rotate_key(const Args& args, Terminal& terminal);
int run_rotate_secret(const Args& args, Terminal& terminal);
int run_rotate_ca(const Args& args, Terminal& terminal);
int run_key_revoke(const Args& args, Terminal& terminal);
int run_bench(const Args& args, Terminal& terminal);
int run_completion(const Args& args, Terminal& terminal);
int run_version(const Args& args, Terminal& terminal);

}  // namespace hamster::cli
