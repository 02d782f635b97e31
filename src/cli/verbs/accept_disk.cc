// accept-disk: the disk of the node that is asked is as it should be.
#include <fmt/format.h>

#include <string>

#include "admin/ops/disk.h"
#include "cli/control_client.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace {

std::string accepted_disk_text(const admin::AcceptedDisk& answer) {
    const std::string verdict =
        answer.was_degraded.empty()
            ? "was not degraded"
            : fmt::format("is not degraded any more (before: {})", answer.was_degraded);
    return fmt::format(
        "{} {}.\nHow fast its disk is in the next seconds counts as usual from now on.",
        answer.node, verdict);
}

int run_accept_disk(const Args& args, Terminal& terminal) {
    return ask_and_show(args, terminal, admin::accept_disk, {}, accepted_disk_text);
}

constexpr Flag kAcceptDiskFlags[] = {kAskedNode, kJson};
constexpr std::string_view kAcceptDiskLesson =
    "A node is degraded while its disk is much slower than usual, or reports errors. When the disk "
    "is well again,\nthat ends by itself. Use this command on that node if you have moved its data "
    "to a slower disk on purpose,\nor have repaired the cause of the errors. The node forgets the "
    "errors, and learns anew how fast its disk is.\nDo not use it on a disk that is dying: replace "
    "the node.\n";

constexpr Verb kAcceptDiskVerbs[] = {
    {"accept-disk", "", "Take the disk of this node as healthy, as it is now", kAcceptDiskFlags,
     run_accept_disk, kAcceptDiskLesson},
};

}  // namespace

std::span<const Verb> accept_disk_verbs() { return kAcceptDiskVerbs; }

}  // namespace hamster::cli
