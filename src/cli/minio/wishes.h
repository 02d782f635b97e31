// What MinIO's variables ask of a node and of its store: docs/reference/minio-variables.md.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/args.h"
#include "cli/minio/openid.h"
#include "cli/minio/variables.h"
#include "node/node.h"

namespace hamster::cli::minio {

// A text is empty if it is not asked for.
struct Wishes {
    std::string domains = {};
    std::string region = {};
    std::string public_url = {};
    std::string console_url = {};
    std::string master_key = {};  // as a file of -master-key-file has it
    bool must_encrypt = false;
    std::vector<OpenIdClient> clients = {};
    // One for each subject, so that a change in one does not apply the others again.
    std::vector<std::shared_ptr<const node::Declared>> declared = {};
};

// `ours`: the settings of `serve`, which win. An error names the variable.
Result<Wishes> read_wishes(Variables* variables, const Args& ours);

// It may ask OpenID providers, for some seconds. `random` outlives the options.
Result<void> grant(const Wishes& wishes, crypto::KeySource* random, node::Options* options);

}  // namespace hamster::cli::minio
