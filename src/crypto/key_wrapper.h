// Where master keys are protected outside of the cluster: a file, a program, a key service. What
// wrap() answers is kept in the metadata, and opens with the same wrapper only.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "crypto/key.h"
#include "crypto/random.h"
#include "runtime/task.h"
#include "runtime/world.h"

namespace hamster::crypto {

// What a wrapper knows of the service behind it.
struct KeyServiceState {
    std::string alarm;  // why it does not open keys, or soon will not; empty: all is well
    std::uint64_t token_end_ms = 0;  // since 1970, unless it is renewed; 0: never, or not known
    // A key without use, wrapped. Who opens it has the same service, which a name does not prove.
    std::string sample;
};

// Control loop.
class KeyWrapper {
  public:
    virtual ~KeyWrapper() = default;
    // Stands beside each wrapped key; for people, too. Without secrets; up to 1024 bytes.
    [[nodiscard]] virtual const std::string& name() const = 0;
    // Both end in bounded time. kUnavailable: try again later; kDenied, kInvalid, kCorrupt.
    // Answers at most 8192 bytes.
    virtual runtime::Task<Result<std::string>> wrap(runtime::World* world, Key256 key) = 0;
    virtual runtime::Task<Result<Key256>> unwrap(runtime::World* world, std::string wrapped) = 0;
    // Does what is due to keep the access to a service. Called several times a second, one call at
    // a time; ends in bounded time.
    virtual runtime::Task<void> keep_access(runtime::World* /*world*/) { co_return; }
    [[nodiscard]] virtual KeyServiceState state() const { return {}; }
};

// What a node was given.
struct KeyWrappers {
    std::shared_ptr<KeyWrapper> present;             // for new keys; null: the cluster secret
    std::vector<std::shared_ptr<KeyWrapper>> older;  // these only open

    // The present one first.
    [[nodiscard]] std::vector<KeyWrapper*> all() const;
    // Two services may call their keys the same.
    [[nodiscard]] std::vector<KeyWrapper*> named(std::string_view name) const;
};

// As KeyWrapper::wrap(). kPrecondition: the wrapper does not give the key back.
runtime::Task<Result<std::string>> wrap_and_verify(KeyWrapper* wrapper, runtime::World* world,
                                                   Key256 key);

// 32 bytes as people keep them: as they are, or as a text in hex or in base64.
Result<Key256> parse_key_text(std::string_view text);

// With a key that the operator keeps in a file. `text`: what is in it.
Result<std::shared_ptr<KeyWrapper>> make_key_file_wrapper(std::string_view text, KeySource* random);

}  // namespace hamster::crypto
