// Reads and encodes one file that holds a cluster secret, the key that encrypts the secrets in the
// metadata. The file has either the raw 32 bytes or their encrypted form (sealed_file.h), which is
// "locked" until the master key has opened it. Losing the secret loses all that it encrypts, so an
// invalid file is reported as an error and never replaced. Use it on the control loop.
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
    std::string mark;  // the secret's fingerprint; readable without the master key
    std::optional<crypto::Key256> secret{};  // absent while the file is locked
    std::optional<proto::SealedFile> sealed{};

    // Empty: the file is not sealed.
    [[nodiscard]] std::string wrapped_key() const { return sealed ? sealed->wrapped() : ""; }
    // Decrypts the file and sets `secret`. Fails with kUnavailable if `key` is the wrong one.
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
