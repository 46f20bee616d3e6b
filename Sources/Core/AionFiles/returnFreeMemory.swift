#if os(Linux)
  import CLinuxFiles
#endif

/// Gives the free pages of the process's heap back to the system. The allocators of other systems
/// do that by themselves.
package func returnFreeMemory() {
  #if os(Linux)
    aion_trim_heap()
  #endif
}
