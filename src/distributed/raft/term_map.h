// Maps each index of a Raft log to its term. It is run-length encoded, so its size depends on the
// number of terms and not on the length of the log. It is all that the core knows of its log; the
// payloads stay with the driver. It is a plain value, and does no I/O.
#pragma once

#include <optional>
#include <vector>

#include "base/ids.h"

namespace hamster::raft {

using base::LogIndex;
using base::Term;

struct Position {
    LogIndex index;
    Term term;
    bool operator==(const Position&) const = default;
};

class TermMap {
  public:
    // A log that begins after `base`, which is the last compacted entry, or {0, 0}.
    explicit TermMap(Position base = {}) : base_(base), last_(base) {}

    [[nodiscard]] const Position& base() const { return base_; }
    [[nodiscard]] const Position& last() const { return last_; }
    // Returns the term of an entry of the log or of its base, and nullopt for any other index.
    [[nodiscard]] std::optional<Term> term_at(LogIndex index) const;
    // The last position at or before `index` whose term is at most `term`; the base if there is
    // none above it.
    [[nodiscard]] Position last_not_above(LogIndex index, Term term) const;

    // Appends one entry. Terms must not decrease.
    void append(Term term);
    // Deletes `from`, which must be above the base, and all entries after it.
    void truncate_from(LogIndex from);
    // Deletes the entries up to `index`, which must be in the log and becomes the base.
    void compact_to(LogIndex index);

  private:
    // A sequence of entries with one term.
    struct Run {
        LogIndex first;
        Term term;
    };
    Position base_;
    Position last_;
    std::vector<Run> runs_;  // ascending; the first one begins right behind the base
};

}  // namespace hamster::raft
