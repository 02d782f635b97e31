// One file with a cluster secret: its 32 bytes, or a sealed file. Losing it loses the secrets in
// the metadata, so a file that is not right is refused, and never replaced. Control loop.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "cluster/trust/sealed_file.h"
#include "crypto/key.h"
#include "crypto/random.h"
#include "runtime/task.h"
#include "runtime/world.h"

namespace hamster::cluster {

struct SecretFile {
    std::string content;
    std::string mark;                        // of the secret; it is known without the master key
    std::optional<crypto::Key256> secret{};  // absent while the file is locked
    std::optional<proto::SealedFile> sealed{};

    // Empty: the file is not sealed.
    [[nodiscard]] std::string wrapped_key() const { return sealed ? sealed->wrapped() : ""; }
    // Sets `secret`. kUnavailable: it is another key.
    Result<void> open(const FileKey& key);
};

// Without `key` it holds the secret as it is.
SecretFile make_secret_file(crypto::KeySource* keys, const std::optional<FileKey>& key,
                            const crypto::Key256& secret);
// A sealed one is still locked. kCorrupt: it is neither form, and the context names `name`.
Result<SecretFile> parse_secret_file(const std::string& name, std::string content);
// The same from a disk. kNotFound when there is no file.
runtime::Task<Result<SecretFile>> read_secret_file(runtime::Disk* disk, std::string path);

}  // namespace hamster::cluster
