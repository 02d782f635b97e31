// What a node makes its store match when it starts: Options::declared.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/result.h"
#include "meta/view/view.h"

namespace hamster::transfer {
struct Declaration;
}

namespace hamster::node {

struct Declared {
    std::string source;  // for people: the path of a file, or "MinIO's variables"
    // With its secrets. Null: there is nothing to do for this store. It is asked at each try, on
    // the control loop, with a confirmed view that has what the earlier ones have changed.
    std::function<Result<std::shared_ptr<const transfer::Declaration>>(const meta::View&)> make;
    // It differs whenever the declaration or one of its secrets does. If this node has applied it
    // at an earlier start, only missing buckets are made: a restart undoes nobody's change, and is
    // never refused. Empty: it is applied in full at each start.
    std::string fingerprint;
    bool lists_others = false;  // the log names what the store has besides
};

}  // namespace hamster::node
