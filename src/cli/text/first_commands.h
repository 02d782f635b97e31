// The commands that `serve` prints when a node is ready, to paste into another terminal.
#pragma once

#include <string>

#include "node/node.h"

namespace hamster::cli {

// Of a node that serves S3.
std::string s3_url_of(const node::Options& options);

// Holds root's key pair: for a terminal, never for a log. Empty when S3 is not served.
std::string first_commands(const node::Options& options);
// Where the console is, or why it is off. Empty if the operator has not asked for one.
std::string console_line(const node::Options& options);

}  // namespace hamster::cli
