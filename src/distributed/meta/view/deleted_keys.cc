#include "meta/view/deleted_keys.h"

#include "meta/schema/secret_rows.h"
#include "meta/view/view_rows.h"

namespace hamster::meta {

namespace {

std::string deleted_keys_with(std::string_view access_key_id) {
    return all_deleted_keys().append(access_key_id) + '\0';
}

}  // namespace

std::string deleted_key_row(std::string_view access_key_id, base::LogIndex index) {
    std::string row = deleted_keys_with(access_key_id);
    base::put_be64(row, index.value);
    return row;
}

Result<std::vector<proto::Credential>> deleted_keys(const View& view,
                                                    std::string_view access_key_id) {
    const std::string all = deleted_keys_with(access_key_id);
    return load_all<proto::Credential>(view.rows(), all, after_prefix(all), SIZE_MAX);
}

Result<std::multimap<std::string, std::string>> deleted_keys_by_maker(const View& view) {
    std::multimap<std::string, std::string> made;
    const auto take = [&made](std::string_view row, std::string_view value) -> Result<void> {
        proto::Credential key;
        if (!key.ParseFromString(std::string(value))) return corrupt_view_row(row);
        if (!key.made_by().empty()) made.emplace(key.made_by(), key.access_key_id());
        return {};
    };
    TRY(each(view.rows(), all_deleted_keys(), after_prefix(all_deleted_keys()), SIZE_MAX, take));
    return made;
}

}  // namespace hamster::meta
