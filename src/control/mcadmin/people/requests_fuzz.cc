// Any bytes as the body of each request about identities.
#include <cstdint>

#include "access/minio_semantics.h"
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
    for (const auto read : {parse_user_request, parse_new_key, parse_key_update}) {
        if (const auto request = read(*body)) HAMSTER_ASSERT(request->secret.size() < size);
    }
    if (const auto request = parse_members_request(*body))
        HAMSTER_ASSERT(request->members.size() < size);
    if (const auto request = parse_policies_request(*body))
        HAMSTER_ASSERT(!request->holder.empty());
    return 0;
}
