// Reports the state of this process (waiting, ready or stopping) to systemd, with the protocol of
// sd_notify(3). A failure to send is at most logged. Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace hamster::runtime::real {

class SystemdNotifier {
  public:
    // `socket`: the value of NOTIFY_SOCKET. Empty: nobody listens, and nothing is sent.
    explicit SystemdNotifier(std::string socket) : socket_(std::move(socket)) {}

    // `status` is for people: `systemctl status` shows it.
    void notify_waiting(std::string_view status) const { send("", status); }
    void notify_ready(std::string_view status) const { send("READY=1\n", status); }
    void notify_stopping() const { send("STOPPING=1\n", "stopping"); }

  private:
    void send(std::string_view state, std::string_view status) const;

    std::string socket_;
};

}  // namespace hamster::runtime::real
