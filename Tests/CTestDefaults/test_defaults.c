// Settings of Swift Testing that it takes only from the environment, and reads before any code of a
// test runs. A variable that the caller has set stays as it is.

#include <stdlib.h>
#include <unistd.h>

__attribute__((constructor)) static void set_test_defaults(void) {
  // By default all tests start at once, and their time limits count the wait for a thread. The pool
  // has one thread for each processor; beyond eight tests, the disk is the limit.
  long processors = sysconf(_SC_NPROCESSORS_ONLN);
  char width[] = {(char)('0' + (processors < 2 ? 2 : processors > 8 ? 8 : processors)), 0};
  setenv("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", width, 0);
  // It takes a backtrace of every thrown error, and prints none. Simulated disks fail so often
  // that the backtraces would be more than half of the work.
  setenv("SWT_SWIFT_ERROR_BACKTRACING_ENABLED", "0", 0);
}
