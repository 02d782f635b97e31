// Threads that keep a core busy for seconds must not delay those that serve requests.
#pragma once

namespace hamster::runtime::real {

// What make_way() adds to the niceness of a thread. It then has a third of the weight of the
// others: with less, it would starve on a busy node.
inline constexpr int kNicer = 5;

// Lowers the priority of the calling thread, for good. A second call does nothing.
void make_way();
// Of the calling thread. A new thread has the priority of the one that starts it, but not this.
bool& has_made_way();
// A patient thread has its full share of the processor, but takes no core from another one when it
// is woken. Of the calling thread; a new thread is like the one that starts it.
void set_patient(bool is_patient);

}  // namespace hamster::runtime::real
