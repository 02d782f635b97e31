// The conversation of `hamster repair` with the person who runs it. Problems, steps and remarks go
// to standard output, or with -json to standard error. Questions and progress go to standard error.
#pragma once

#include <iosfwd>
#include <string>

#include "cli/progress.h"
#include "cli/terminal.h"
#include "repair/environment.h"

namespace hamster::cli {

class RepairDialogue {
  public:
    // The pointers outlive it. The answers are read from `input`.
    RepairDialogue(Terminal* terminal, std::istream* input, bool is_json)
        : terminal_(terminal),
          input_(input),
          notices_(is_json ? &terminal->err : &terminal->out),
          progress_(terminal) {}

    void tell(const repair::Notice& notice);
    // The end of the input and an interruption are a no.
    repair::Answer ask(const repair::Question& question);
    // Call it before anything else is printed.
    void clear_progress() { progress_.clear(); }

  private:
    std::string read_answer(const std::string& prompt);

    Terminal* terminal_;
    std::istream* input_;
    std::ostream* notices_;
    ProgressLine progress_;
};

}  // namespace hamster::cli
