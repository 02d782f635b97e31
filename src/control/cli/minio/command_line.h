// Translates the command line of `minio server` into that of `hamster serve`, so that `hamster
// server` can replace MinIO in an existing container or service definition. It covers drives,
// addresses, certificates and root's keys. These apply to every store, unlike the variables of
// settings.h, which by default apply only to a store that `hamster server` created.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli::minio {

struct ServeCommand {
    std::vector<std::string> words = {};
    std::vector<std::string> warnings = {};

    void add(std::string flag, std::string value) {
        words.push_back(std::move(flag));
        words.push_back(std::move(value));
    }
};

// Expands ranges such as {1...4}. "Drive" is MinIO's word for a disk: a directory to store in.
// Returns kInvalid if a drive is on another machine.
Result<std::vector<std::string>> local_drives(const std::vector<std::string>& patterns);

Result<ServeCommand> serve_command_for(const Args& args, const std::vector<std::string>& drives,
                                       const Terminal& terminal);

// Returns `terminal` without the variables that `serve` has consumed, and with MinIO's older names
// for root's keys.
Terminal terminal_for_serve(const Args& args, const ServeCommand& serve, const Terminal& terminal);

struct Configured {
    Args args;
    Terminal terminal;
};
// Parses `words`, which begin with "serve", and completes them from the environment and the
// configuration file.
Result<Configured> configure_serve(const std::vector<std::string>& words, const Terminal& terminal);

}  // namespace hamster::cli::minio
