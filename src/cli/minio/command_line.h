// Turns the command line of `minio server` into that of `serve`. All this holds for every store.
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

// With their ranges written out. kInvalid: one is on another machine.
Result<std::vector<std::string>> local_drives(const std::vector<std::string>& patterns);

Result<ServeCommand> serve_command_for(const Args& args, const std::vector<std::string>& drives,
                                       const Terminal& terminal);

// Without the variables that the command has taken, and with MinIO's older names for root's keys.
Terminal terminal_for_serve(const Args& args, const ServeCommand& serve, const Terminal& terminal);

struct Configured {
    Args args;
    Terminal terminal;
};
// `words`, which begin with "serve", and what it finds in variables and in its file.
Result<Configured> configure_serve(const std::vector<std::string>& words, const Terminal& terminal);

}  // namespace hamster::cli::minio
