#include "meta/view/temporary_keys.h"

#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<std::vector<std::string>> temporary_keys_from(const View& view, std::string_view parent_key,
                                                     std::uint64_t from_ms) {
    std::vector<std::string> ids;
    proto::Credential key;
    const auto take = [&](std::string_view row, std::string_view value) -> Result<void> {
        if (!key.ParseFromArray(value.data(), static_cast<int>(value.size()))) {
            return corrupt_view_row(row);
        }
        const bool is_of_root = UserId::from_bytes(key.user_id()).value_or(UserId{}).is_zero();
        if (!is_of_root && key.session().parent_key() == parent_key) {
            ids.push_back(key.access_key_id());
        }
        return {};
    };
    TRY(each(view.rows(), credential_row(temporary_key_prefix(from_ms)),
             after_prefix(credential_row(kTemporaryKey)), SIZE_MAX, take));
    return ids;
}

}  // namespace hamster::meta
