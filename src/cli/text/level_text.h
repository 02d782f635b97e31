// The releases and the level of a cluster for people, from what a node answers. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>

namespace hamster::cli {

// Lines for the time of an upgrade; empty when all nodes are through with it. `level` and
// `next_level` are fields of `answer`.
std::string level_text(const boost::json::object& answer);
// "0.1.0 on n2, n3; 0.2.0 on n1"; empty when all run the same one.
std::string releases_text(const boost::json::object& answer);

}  // namespace hamster::cli
