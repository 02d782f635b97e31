// Adjusts the Linux scheduling of the calling thread, so that background work that keeps a core
// busy for seconds, such as a compaction, does not delay the threads that serve requests. The
// changes are best effort: a refusal by the kernel is ignored.
#pragma once

namespace hamster::runtime::real {

// What lower_thread_priority() adds to a thread's nice value. The thread then has a third of the
// normal scheduling weight; with less, it would starve on a busy node.
inline constexpr int kNiceIncrement = 5;

// Permanently lowers the priority of the calling thread. A second call does nothing.
void lower_thread_priority();
// A thread-local flag that lower_thread_priority() sets. A new thread inherits the priority of its
// creator, but not this flag.
bool& has_low_priority();
// Switches the calling thread to SCHED_BATCH, or back. Such a thread gets its full share of the
// CPU, but does not preempt another thread when it wakes up. New threads inherit the policy.
void set_batch_scheduling(bool is_batch);

}  // namespace hamster::runtime::real
