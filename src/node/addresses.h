// The two addresses of a node's cluster port: where the others reach it, which the metadata has,
// and where it listens, which nobody remembers. Pure.
#pragma once

#include <string>

#include "base/result.h"
#include "node/node.h"

namespace hamster::node {

// What the options say of the first, without a guess: -advertise, a -listen that names one address,
// or the entry of -peers that is called like this node. Empty: nothing.
std::string told_address(const Options& options);

// `before`: what it was; empty: the node is new.
Result<std::string> announced_address(const Options& options, const std::string& before);

// A node with a name listens on all addresses: its name may lead to another one tomorrow.
std::string listen_address(const Options& options, const std::string& announced);

// -public-url, or else a guess from the address of S3. Empty: the node serves no S3.
std::string s3_url_for_applications(const Options& options);

}  // namespace hamster::node
