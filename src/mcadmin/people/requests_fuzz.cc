// Any bytes as the body of each request about identities.
#include <cstdint>

#include "access/minio_meaning.h"
#include "base/assert.h"
#include "mcadmin/call.h"
#include "mcadmin/people/requests.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    using namespace mcadmin::people;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    if (const auto stored = stored_form_of(text)) {
        HAMSTER_ASSERT(!access::as_written_for_minio(*stored).empty());
    }
    const auto body = mcadmin::object_in(text);
    if (!body) return 0;
    for (const auto read : {user_wish_in, new_key_in, key_update_in}) {
        if (const auto wish = read(*body)) HAMSTER_ASSERT(wish->secret.size() < size);
    }
    if (const auto wish = members_wish_in(*body)) HAMSTER_ASSERT(wish->members.size() < size);
    if (const auto wish = policies_wish_in(*body)) HAMSTER_ASSERT(!wish->holder.empty());
    return 0;
}
