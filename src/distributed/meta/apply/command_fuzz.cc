// Log entries of arbitrary bytes on two replicas. The input is a list of payloads, each behind its
// length (be16). Whatever they say: nobody stops, both answer alike, and the rows add up.
#include <cstdlib>

#include "base/assert.h"
#include "base/encoding.h"
#include "meta/testing/row_rules.h"
#include "meta/testing/twins.h"

namespace hamster::meta {
namespace {

constexpr std::uint64_t kStamp = 1'700'000'000'000;

// The group sets these; an id of its own lets every command through to its body.
std::string addressed(std::string_view payload, std::uint64_t number) {
    auto command = decode_command(base::as_bytes(payload));
    if (!command || !command->request_id().empty()) return std::string(payload);
    std::string salt(8, '\0');
    base::put_be64(salt, number);
    const auto id = mint_request_id(kStamp, *base::RequestId::from_bytes(salt));
    command->set_request_id(std::string(id.view()));
    command->set_stamp_ms(kStamp);
    return command->SerializeAsString();
}

void run(std::string_view input) {
    testing::Twins twins;
    std::uint64_t number = 0;
    while (input.size() >= 2) {
        const std::size_t size =
            std::min<std::size_t>(base::get_be16(input.data()), input.size() - 2);
        ++number;
        (void)twins.apply(proto::Entry::COMMAND, addressed(input.substr(2, size), number),
                          number % 3 == 0);
        input.remove_prefix(2 + size);
    }
    twins.compare();
    const std::string flaw = testing::flaw_of_rows(twins.store());
    HAMSTER_ASSERT(flaw.empty(), flaw);
}

}  // namespace
}  // namespace hamster::meta

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    hamster::meta::run({reinterpret_cast<const char*>(data), size});
    return 0;
}
