#include "meta/replica/store_state.h"

#include "base/assert.h"

namespace hamster::meta {

std::optional<Doubt> StoreState::doubt() const {
    if (const auto* doubted = std::get_if<InDoubt>(&state_)) return doubted->cause;
    if (lacks_rows()) return Doubt::kStoreDamaged;
    return std::nullopt;
}

bool StoreState::can_be_flushed() const {
    if (const auto* doubted = std::get_if<InDoubt>(&state_)) return !doubted->has_failed;
    return is_sound();
}

void StoreState::fail() {
    if (auto* doubted = std::get_if<InDoubt>(&state_)) doubted->has_failed = true;
    if (is_sound()) state_ = Failed{};
}

void StoreState::begin_doubt(Doubt cause) {
    HAMSTER_ASSERT(!is_in_doubt());
    state_ = InDoubt{cause, !is_sound()};
}

void StoreState::lose_rows() {
    HAMSTER_ASSERT(is_sound());
    state_ = NoRows{};
}

void StoreState::take_new_rows() {
    if (const std::optional<Doubt> cause = doubt()) {
        state_ = InDoubt{*cause, false};
    } else {
        state_ = Sound{};
    }
}

void StoreState::end_doubt() {
    HAMSTER_ASSERT(!lacks_rows());
    if (can_be_flushed()) {
        state_ = Sound{};
    } else {
        state_ = Failed{};
    }
}

}  // namespace hamster::meta
