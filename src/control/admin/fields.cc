#include "admin/fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace hamster::admin::codec {

namespace {

// `type` is that of a flattened field.
bool has_any_field(const boost::json::object& object, const Type& type) {
    if (type.kind == Type::Kind::kOptional) return has_any_field(object, *type.element);
    return std::ranges::any_of(type.fields(), [&object](const Field& field) {
        return field.name.empty() ? has_any_field(object, *field.type)
                                  : object.contains(field.name);
    });
}

Result<void> read_field(const Json& json, const Field& field) {
    if (field.name.empty()) {
        const bool is_absent = field.type->kind == Type::Kind::kOptional &&
                               !has_any_field(json.get_object(), *field.type);
        return is_absent ? Result<void>{} : field.type->read(json, field.value);
    }
    const bool is_required = (field.rules & kRequired) != 0;
    if (const Json* const given = json.get_object().if_contains(field.name)) {
        Result<void> read = field.type->read(*given, field.value);
        if (read || !read.error().context.empty()) return read;
    } else if (!is_required) {
        return {};
    }
    if (!field.error_text.empty()) return fail(Code::kInvalid, std::string(field.error_text));
    if (!is_required) return {};
    return fail(Code::kInvalid, fmt::format("send a JSON object with \"{}\"", field.name));
}

bool is_unset(const Json& json) {
    if (json.is_array()) return json.get_array().empty();
    if (json.is_object()) return json.get_object().empty();
    if (json.is_string()) return json.get_string().empty();
    return json == Json(false) || json == Json(0);
}

}  // namespace

Json write_fields(const Fields& fields) {
    boost::json::object object;
    for (const Field& field : fields) {
        Json json = field.type->write(field.value);
        if (json.is_null() && (field.rules & kOrNull) == 0) continue;
        if ((field.rules & kIfSet) != 0 && is_unset(json)) continue;
        if (!field.name.empty()) {
            object[field.name] = std::move(json);
            continue;
        }
        for (auto& entry : json.get_object()) object[entry.key()] = std::move(entry.value());
    }
    return object;
}

Result<void> read_fields(const Json& json, const Fields& fields) {
    if (!json.is_object()) return wrong_type();
    for (const Field& field : fields) {
        TRY(read_field(json, field));
    }
    return {};
}

Json Of<bool>::write(void* value) { return *static_cast<bool*>(value); }

Result<void> Of<bool>::read(const Json& json, void* value) {
    if (!json.is_bool()) return wrong_type();
    *static_cast<bool*>(value) = json.get_bool();
    return {};
}

Json Of<double>::write(void* value) {
    constexpr double kExactUpTo = 0x1p53;
    const double number = *static_cast<double*>(value);
    if (!std::isfinite(number)) return nullptr;
    if (std::abs(number) > kExactUpTo || std::trunc(number) != number) return number;
    return static_cast<std::int64_t>(number);
}

Result<void> Of<double>::read(const Json& json, void* value) {
    if (!json.is_number()) return wrong_type();
    *static_cast<double*>(value) = json.to_number<double>();
    return {};
}

Json Of<std::string>::write(void* value) {
    return boost::json::string(*static_cast<std::string*>(value));
}

Result<void> Of<std::string>::read(const Json& json, void* value) {
    if (!json.is_string()) return wrong_type();
    static_cast<std::string*>(value)->assign(json.get_string().data(), json.get_string().size());
    return {};
}

}  // namespace hamster::admin::codec
