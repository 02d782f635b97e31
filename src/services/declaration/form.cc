#include "declaration/form.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/display_escape.h"
#include "base/encoding.h"

namespace hamster::declaration::file_form {

const Field* Form::find(std::string_view name) const {
    const auto found = std::ranges::find(fields, name, &Field::name);
    return found == fields.end() ? nullptr : &*found;
}

const Form& Form::at(std::string_view name) const {
    const Field* const field = find(name);
    HAMSTER_ASSERT(field != nullptr, name);
    return *field->form;
}

bool Form::takes_bare_names() const {
    return kind == kNames && item->kind == kFields &&
           std::ranges::none_of(item->fields, &Field::is_required);
}

const Value* Value::find(std::string_view member) const {
    const auto found = std::ranges::find(items, member, &Value::name);
    return found == items.end() ? nullptr : &*found;
}

std::optional<std::string> Value::text_at(std::string_view member) const {
    const Value* const found = find(member);
    return found == nullptr ? std::nullopt : std::optional(found->text);
}

std::optional<std::uint64_t> Value::number_at(std::string_view member) const {
    const Value* const found = find(member);
    return found == nullptr ? std::nullopt : std::optional(found->number);
}

std::optional<bool> Value::switch_at(std::string_view member) const {
    const Value* const found = find(member);
    return found == nullptr ? std::nullopt : std::optional(found->number != 0);
}

std::optional<DeclaredSecret> Value::secret_at(std::string_view member) const {
    const Value* const found = find(member);
    if (found == nullptr) return std::nullopt;
    return DeclaredSecret{found->reference, found->text};
}

std::span<const Value> Value::items_at(std::string_view member) const {
    const Value* const found = find(member);
    if (found == nullptr) return {};
    return found->items;
}

Value& Value::put(std::string_view member, Value value) {
    std::erase_if(items, [member](const Value& item) { return item.name == member; });
    value.name = member;
    return items.emplace_back(std::move(value));
}

void Value::put_text(std::string_view member, const std::optional<std::string>& value) {
    if (value) put(member, {.text = *value});
}

void Value::put_switch(std::string_view member, std::optional<bool> value) {
    if (value) put(member, word(*value ? 1 : 0));
}

void Value::put_secret(std::string_view member, const std::optional<DeclaredSecret>& value) {
    if (value) put(member, {.text = value->value, .reference = value->reference});
}

void add_fault(Faults* faults, std::uint32_t line, std::string_view text) {
    constexpr std::size_t kMaxFaultBytes = 600;  // it may quote a name of any length
    if (faults->size() >= kMaxFaults) return;
    DeclarationFault fault{
        line, base::escape_for_display(base::as_valid_utf8(text.substr(0, kMaxFaultBytes)))};
    // An anchor is checked once for each alias.
    const auto is_same = [&](const DeclarationFault& other) {
        return other.line == line && other.text == fault.text;
    };
    if (std::ranges::none_of(*faults, is_same)) faults->push_back(std::move(fault));
}

}  // namespace hamster::declaration::file_form
