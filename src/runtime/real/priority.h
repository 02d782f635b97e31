// Adjusts the Linux scheduling of the calling thread, so that background work that keeps a core
// busy for seconds, such as a compaction, does not delay the threads that serve requests. The
// changes are best effort: a refusal by the kernel is ignored.
#pragma once

namespace hamster::runtime::real {

// What make_way() adds to a thread's nice value. The thread then has a third of the normal
// scheduling weight; with less, it would starve on a busy node.
inline constexpr int kNicer = 5;

// Permanently lowers the priority of the calling thread. A second call does nothing.
void make_way();
// A thread-local flag that make_way() sets. A new thread inherits the priority of its creator, but
// not this flag.
bool& has_made_way();
// Switches the calling thread to SCHED_BATCH, or back. Such a thread gets its full share of the
// CPU, but does not preempt another thread when it wakes up. New threads inherit the policy.
void set_patient(bool is_patient);

}  // namespace hamster::runtime::real
