// All that the engine (engine.h) can see and do: one node, the person who runs `hamster repair`
// there, and time. The command implements it with processes and a terminal, and the simulator with
// its machines and the truth about them. An implementation decides nothing: it has no rule about
// which step fits, or is safe. Its functions may block, because nothing else runs on the engine's
// executor.
#pragma once

#include <cstdint>
#include <string>

#include "base/reason.h"
#include "base/result.h"
#include "repair/offline_steps.h"
#include "repair/questions.h"
#include "runtime/task.h"
#include "runtime/world.h"

namespace hamster::repair {

struct NodeProcess {
    enum class State : std::uint8_t {
        kStopped,  // also while a supervisor restarts it in vain
        kWaiting,  // it runs, but has not opened the node
        kServing,  // it answers GET /v1/status, perhaps without a leader
    };
    State state = State::kStopped;
    // kWaiting: why. The reason is kNone during an ordinary start, and from an older release.
    Reason reason = Reason::kNone;
    std::string text{};
    // It was started by Environment::start(), serves no clients, and ends with the command.
    bool is_temporary = false;
};

// Something that the person is told. Names in `text` are not escaped yet.
struct Notice {
    enum class Kind : std::uint8_t {
        kProblem,
        kStep,      // `text` is the single command that does the same, or a sentence
        kProgress,  // it replaces the one before
        kRemark,
    };
    Kind kind = Kind::kRemark;
    std::string text{};
};

class Environment {
  public:
    virtual ~Environment() = default;

    // Changes nothing. Fails if it cannot tell, for example for lack of permission.
    virtual runtime::Task<Result<NodeProcess>> observe() = 0;
    // Calls an admin operation on the node's control socket, such as "POST /v1/scrub". Request and
    // answer are JSON. Rely on no code of an error: look at the node again.
    virtual runtime::Task<Result<std::string>> call(std::string route, std::string request) = 0;

    // Starts a stopped node, and never makes a new store. Returns once it serves or waits. The
    // error of a refused start keeps its Reason, and the node is then stopped.
    virtual runtime::Task<Result<void>> start(bool accepts_lost_segments) = 0;
    // Returns when the node has ended and nothing restarts it. Succeeds if it did not run. Fails
    // with kUnsupported if it could not be started again; the text says what the person must do.
    virtual runtime::Task<Result<void>> stop() = 0;
    // Calls run_offline_step() with the node's settings, as the node's user. It stops nothing.
    virtual runtime::Task<Result<OfflineReport>> run_offline(OfflineStep step) = 0;

    // Called only in Mode::kInteractive. The end of the input is a no.
    virtual runtime::Task<Answer> ask(Question question) = 0;
    virtual void tell(Notice notice) = 0;

    // Returns false if the person has interrupted the command. The engine measures time only as the
    // sum of its waits.
    virtual runtime::Task<bool> wait(runtime::Micros time) = 0;
};

}  // namespace hamster::repair
