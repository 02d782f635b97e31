#include "meta/transfer/batons.h"

#include <algorithm>

#include "meta/schema/keyspace.h"
#include "meta/view/batons.h"

namespace hamster::meta {

namespace {

constexpr std::size_t kMaxBatonBytes = 1024;

// At the limit, evicts the token that was written longest ago.
Result<void> make_room_for_baton(Txn& txn, std::string_view kind) {
    const std::string all = baton_row(kind);
    TRY_ASSIGN(const auto rows, txn.scan(all, after_prefix(all), kMaxBatons));
    if (rows.size() < kMaxBatons) return {};
    const auto noted_ms = [](const Txn::Row& row) -> std::uint64_t {
        proto::Baton baton;
        return baton.ParseFromString(row.value) ? baton.noted_ms() : 0;
    };
    txn.erase(std::ranges::min_element(rows, {}, noted_ms)->key);
    return {};
}

}  // namespace

Answered apply_put_baton(Txn& txn, const proto::PutBaton& command) {
    const std::string kind = command.name().substr(0, 1);
    const bool is_known = kind == kBatonSent || kind == kBatonReceived || kind == kBatonOfMove;
    if (!is_known || command.baton().value() == 0 || command.ByteSizeLong() > kMaxBatonBytes) {
        return refuse(proto::Answer::INVALID_REQUEST, "malformed baton");
    }
    const std::string row = baton_row(command.name());
    TRY_ASSIGN(const auto old, txn.load<proto::Baton>(row));
    if (command.instead_of() != (old ? old->value() : 0)) {
        return refuse(proto::Answer::SETTING_CHANGED, "the baton has just been changed");
    }
    if (!old) {
        TRY(make_room_for_baton(txn, kind));
    }
    proto::Baton baton = command.baton();
    baton.set_noted_ms(txn.stamp_ms());
    txn.put(row, baton);
    return proto::Answer{};
}

}  // namespace hamster::meta
