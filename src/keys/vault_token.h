// Renews the token of Vault, and warns when it will end or has ended. A running node has its keys
// in memory, so without the warning only the next start would fail. One loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "keys/vault_api.h"
#include "keys/vault_lease.h"

namespace hamster::keys {

class VaultToken {
  public:
    // `api` outlives it.
    explicit VaultToken(VaultApi* api) : api_(api) {}

    // Does what is due. One call at a time.
    runtime::Task<void> keep(runtime::World* world);

    // Empty: there is none.
    [[nodiscard]] const std::string& alarm() const { return alarm_; }
    // As KeyServiceState::token_end_ms.
    [[nodiscard]] std::uint64_t end_ms() const { return end_ms_; }
    // Vault took it when it was last asked, and no number of uses limits it.
    [[nodiscard]] bool is_free_to_use() const { return lease_ && !failure_ && !counts_uses_; }

  private:
    // True: it is another one than before.
    runtime::Task<Result<bool>> read_token(runtime::World* world);
    // kDenied: Vault does not take the token.
    runtime::Task<Result<void>> look(runtime::World* world);
    runtime::Task<Result<void>> renew(runtime::World* world);
    void note_facts(const VaultAnswer& answer, runtime::Clock* clock);
    void judge(runtime::Clock* clock);
    [[nodiscard]] std::string reason_for_alarm(runtime::Clock* clock) const;

    VaultApi* api_;
    std::string token_;
    std::optional<VaultLease> lease_;  // of token_
    bool counts_uses_ = false;         // each question would use one up
    bool is_hidden_ = false;           // its policy does not let it look at itself
    std::optional<Error> failure_;     // of the last look
    unsigned failures_ = 0;            // in a row
    std::int64_t read_at_s_ = 0;
    std::int64_t look_at_s_ = 0;
    std::string alarm_;
    std::uint64_t end_ms_ = 0;
};

}  // namespace hamster::keys
