#include <linux/stat.h>

extern int statx(
  int directory, const char *path, int flags, unsigned int mask, struct statx *status);

// With the flag SYNC_FILE_RANGE_WRITE alone: it waits for no write, and leaves errors to the next sync.
static inline void aion_begin_writeback(int descriptor, long long offset, long long length) {
  extern int sync_file_range(int descriptor, long long offset, long long length, unsigned int flags);
  sync_file_range(descriptor, offset, length, 2);
}
