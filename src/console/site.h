// The parts of a node that the doors of all its I/O loops share. The node owns them, and they
// outlive every door.
#pragma once

#include <string>

#include "admin/api.h"
#include "admin/backend.h"
#include "console/attempts.h"
#include "console/options.h"
#include "iam/keys.h"
#include "iam/provider_keys.h"

namespace hamster::console {

struct Site {
    const Options* options = nullptr;
    bool is_on_loopback = false;  // its listener is
    bool s3_has_tls = false;
    const admin::NodeFacts* facts = nullptr;
    iam::KeyMaker keys = {};
    iam::Fetch fetch = {};  // asks OpenID providers
    Attempts* attempts = nullptr;

    // These two run on the control loop.
    runtime::World* control = nullptr;
    admin::Api* api = nullptr;
    admin::HttpHandler* endpoints = nullptr;  // /metrics and so on; null on a listener of its own
};

}  // namespace hamster::console
