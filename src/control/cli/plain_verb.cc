#include "cli/plain_verb.h"

#include <algorithm>
#include <vector>

#include "base/assert.h"

namespace hamster::cli {

namespace {

// Null leaves the field as it is. The name is checked all the same, so that any test of the
// subcommand finds a wrong one.
void set_field(const admin::Fields& fields, std::string_view name,
               const boost::json::value& value) {
    const auto field = std::ranges::find(fields, name, &admin::Field::name);
    HAMSTER_ASSERT(field != fields.end(), name);
    if (value.is_null()) return;
    const bool has_this_type = field->type->read(value, field->value).has_value();
    HAMSTER_ASSERT(has_this_type, name);
}

boost::json::value json_of_flag(const Args& args, const Flag& flag) {
    boost::json::value json;
    if (flag.value.empty()) {
        if (args.is_on(flag.name)) json = true;
    } else if (const auto text = args.value(flag.name)) {
        json = *text;
    }
    return json;
}

}  // namespace

void fill_fields(const Args& args, const admin::Fields& fields) {
    const std::vector<std::string_view> names = split_words(args.verb().action.operand_fields);
    for (std::size_t i = 0; i < names.size(); ++i) {
        boost::json::value operand;
        if (i < args.operands().size()) operand = args.operands()[i];
        set_field(fields, names[i], operand);
    }
    for (const Flag& flag : args.verb().flags) {
        if (!flag.field.empty()) set_field(fields, flag.field, json_of_flag(args, flag));
    }
}

}  // namespace hamster::cli
