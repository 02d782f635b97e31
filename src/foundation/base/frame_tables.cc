// In a static program, GCC's start-up code registers the unwind tables with libgcc, which then
// reads all of them. That is a third of the CPU time of a command such as `hamster status`, and it
// is not needed: the unwinder also finds the tables through the program header. So the linker
// (--wrap) sends both calls here.
extern "C" {
void __wrap___register_frame_info(const void* /*tables*/, void* /*storage*/) {}
void* __wrap___deregister_frame_info(const void* /*tables*/) { return nullptr; }
}
