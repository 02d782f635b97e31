// Encrypting what is there already: a re-encoding that also takes blobs which are not encrypted.
#include <utility>

#include "cluster/layout_keeper.h"

namespace hamster::cluster {

using proto::Command;
using runtime::Task;

Task<Result<Reencoding>> LayoutKeeper::look_at_encryption() {
    auto viewed = co_await replica_->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(const proto::Layout layout, view.layout());
    auto work = [view] { return unencrypted(view); };
    auto counted = co_await runtime::run_blocking(&control_->pool, std::move(work));
    Reencoding now;
    CO_TRY_ASSIGN(now.left, counted);
    now.profile = Profile{layout.k(), layout.m()};
    now.is_running = layout.reencode().encrypts();
    now.bytes_at_start = layout.reencode().bytes_at_start();
    co_return now;
}

Task<Result<Reencoding>> LayoutKeeper::encrypt_existing() {
    auto looked = co_await look_at_encryption();
    CO_TRY_ASSIGN(Reencoding now, looked);
    if (now.is_running || now.left.blobs == 0) co_return now;
    auto read_now = co_await read();
    CO_TRY_ASSIGN(const LayoutRows rows, read_now);
    const bool optimizes =
        rows.layout.has_reencode() && !rows.layout.reencode().only_without_parity();
    Command command;
    proto::Reencode& reencode = *command.mutable_set_reencode()->mutable_reencode();
    reencode.set_k(now.profile.k);
    reencode.set_m(now.profile.m);
    reencode.set_only_without_parity(!optimizes);
    reencode.set_encrypts(true);
    reencode.set_bytes_at_start(now.left.bytes);
    auto done = co_await propose(std::move(command));
    CO_TRY(done);
    now.is_running = true;
    now.bytes_at_start = now.left.bytes;
    co_return now;
}

Task<Result<void>> LayoutKeeper::stop_encrypting() {
    auto read_now = co_await read();
    CO_TRY_ASSIGN(const LayoutRows rows, read_now);
    const proto::Reencode& row = rows.layout.reencode();
    if (!row.encrypts()) co_return Result<void>{};
    Command command;
    proto::SetReencode& set = *command.mutable_set_reencode();
    set.set_stops_encrypting(true);
    if (!row.only_without_parity()) {  // the rest of it goes on
        *set.mutable_reencode() = row;
        set.mutable_reencode()->set_encrypts(false);
    }
    auto done = co_await propose(std::move(command));
    co_return done;
}

}  // namespace hamster::cluster
