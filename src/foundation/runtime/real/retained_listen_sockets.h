// Holds listening sockets open between the closing of a listener and the creation of its successor.
// While a node reopens within the same process, new clients then wait in the kernel's accept queue
// and are not refused. One instance serves all event loops of a process. Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "runtime/real/os.h"

namespace hamster::runtime::real {

class RetainedListenSockets {
  public:
    // Turns retention on or off. Turning it off closes the sockets that no listener has taken.
    void set_keeping(bool keeps) {
        const std::scoped_lock lock(mutex_);
        keeps_ = keeps;
        if (!keeps) sockets_.clear();
    }
    // Retains the socket if retention is on, and closes it otherwise.
    void give(const std::string& address, Fd socket) {
        const std::scoped_lock lock(mutex_);
        if (keeps_) sockets_.emplace(address, std::move(socket));
    }
    bool has(const std::string& address) {
        const std::scoped_lock lock(mutex_);
        return sockets_.contains(address);
    }
    // Returns an empty Fd if no socket is retained for the address.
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
