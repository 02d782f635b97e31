// Looks up access keys for the S3 server of one loop. The node is given root's keys; those of users
// are in the metadata. An opened secret is cached only until any user or key changes.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/identities.h"
#include "admin/root_pairs.h"
#include "meta/group.h"
#include "s3/auth/authenticator.h"

namespace hamster::admin {

// One loop.
class Credentials final : public s3::CredentialSource {
  public:
    // Pointers outlive it.
    Credentials(const RootPairs* root, meta::Group* metadata, const Identities* identities)
        : root_(root), metadata_(metadata), identities_(identities) {}
    runtime::Task<Result<std::optional<s3::Credential>>> find(std::string access_key_id) override;
    // The use of a temporary key counts for the lasting one that it came from.
    std::optional<runtime::Task<void>> note_use(const s3::Identity& who,
                                                std::string_view service) override;

  private:
    runtime::Task<void> write_first_use(KeyUses::Use use);
    [[nodiscard]] Result<std::optional<s3::Credential>> read(const meta::View& view,
                                                             const std::string& access_key_id);
    // The key pairs of root change without a command. Temporary keys that they began end then.
    void follow_root();
    // Null: it is not root's.
    [[nodiscard]] const s3::Credential* of_root(std::string_view access_key_id) const;
    // What follows from the time.
    [[nodiscard]] std::optional<s3::Credential> as_of_now(const s3::Credential& found) const;

    s3::PolicyCache policies_;
    const RootPairs* root_;
    meta::Group* metadata_;
    const Identities* identities_;
    std::shared_ptr<const RootCredentials> root_pairs_;  // of roots_ and known_
    std::vector<s3::Credential> roots_;
    std::uint64_t generation_ = 0;  // of everything in known_
    std::map<std::string, s3::Credential, std::less<>> known_;
    std::uint64_t round_ = 0;                     // of KeyUses, in which it was told of these keys
    std::map<std::string, std::uint64_t> noted_;  // to when they were made
};

}  // namespace hamster::admin
