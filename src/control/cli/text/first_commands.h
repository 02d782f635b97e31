// Formats the getting-started hints that `hamster serve` prints when a node is ready: `aws`
// commands to paste into another terminal, and the URL of the web console.
#pragma once

#include <string>

#include "node/node.h"

namespace hamster::cli {

// Returns the S3 URL of a node, which must serve S3.
std::string s3_url_of(const node::Options& options);

// The text contains root's secret key, so print it to a terminal, never to a log. Empty if S3 is
// not served.
std::string first_commands(const node::Options& options);
// Where the console is, or why it is off. Empty if the operator has not asked for one.
std::string console_line(const node::Options& options);

}  // namespace hamster::cli
