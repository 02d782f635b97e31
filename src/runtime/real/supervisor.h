// Reports the state of this process (waiting, ready or stopping) to systemd, with the protocol of
// sd_notify(3). A failure to send is at most logged. Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace hamster::runtime::real {

class Supervisor {
  public:
    // `socket`: the value of NOTIFY_SOCKET. Empty: nobody listens, and nothing is sent.
    explicit Supervisor(std::string socket) : socket_(std::move(socket)) {}

    // `status` is for people: `systemctl status` shows it.
    void say_waiting(std::string_view status) const { send("", status); }
    void say_ready(std::string_view status) const { send("READY=1\n", status); }
    void say_stopping() const { send("STOPPING=1\n", "stopping"); }

  private:
    void send(std::string_view state, std::string_view status) const;

    std::string socket_;
};

}  // namespace hamster::runtime::real
