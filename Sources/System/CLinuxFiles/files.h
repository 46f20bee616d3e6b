#include <linux/stat.h>

extern int statx(
  int directory, const char *path, int flags, unsigned int mask, struct statx *status);

// With the flag SYNC_FILE_RANGE_WRITE alone: it waits for no write, and leaves errors to the next sync.
static inline void aion_begin_writeback(int descriptor, long long offset, long long length) {
  extern int sync_file_range(int descriptor, long long offset, long long length, unsigned int flags);
  sync_file_range(descriptor, offset, length, 2);
}

// The pages of a file that the disk is writing now; -1 if the kernel does not tell (before Linux 6.5).
static inline long long aion_pages_in_writeback(int descriptor, long long offset, long long length) {
#if defined(__x86_64__) || defined(__aarch64__)
  extern long syscall(long number, ...);
  enum { cachestat = 451 };
  struct { unsigned long long offset, length; } range = {offset, length};
  struct { unsigned long long cached, dirty, writeback, evicted, recently_evicted; } pages;
  return syscall(cachestat, descriptor, &range, &pages, 0) == 0 ? (long long)pages.writeback : -1;
#else
  return -1;
#endif
}
