// Listening sockets that outlive their listeners for a moment, so that clients wait and are not
// refused while a node opens again. One for all loops of a process. Any thread.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "runtime/real/os.h"

namespace hamster::runtime::real {

class KeptPorts {
  public:
    // False closes those that nobody has taken.
    void set_keeping(bool keeps) {
        const std::scoped_lock lock(mutex_);
        keeps_ = keeps;
        if (!keeps) sockets_.clear();
    }
    // Keeps it, or closes it.
    void give(const std::string& address, Fd socket) {
        const std::scoped_lock lock(mutex_);
        if (keeps_) sockets_.emplace(address, std::move(socket));
    }
    bool has(const std::string& address) {
        const std::scoped_lock lock(mutex_);
        return sockets_.contains(address);
    }
    // May be empty.
    Fd take(const std::string& address) {
        const std::scoped_lock lock(mutex_);
        auto found = sockets_.extract(address);
        return found ? std::move(found.mapped()) : Fd();
    }

  private:
    std::mutex mutex_;
    bool keeps_ = false;
    std::multimap<std::string, Fd> sockets_;
};

}  // namespace hamster::runtime::real
