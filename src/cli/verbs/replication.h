// What `replication verify` and `site verify` share.
#pragma once

#include "admin/ops/transfer/link_status.h"
#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

inline constexpr Flag kVerifyAll{"all", "", "also list the differences that are no faults", ""};
inline constexpr Flag kVerifyMend{
    "mend", "", "if something is missing or differs, offer every version again", ""};
inline constexpr Flag kVerifyUncover{
    "uncover", "", "where the remote serves something else, write what is current here again", ""};

// Compares, prints and mends, as these flags and -json say. The exit code.
int verify_link(const Args& args, Terminal& terminal, const admin::LinkStatus& link);

}  // namespace hamster::cli
