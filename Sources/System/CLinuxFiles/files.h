#include <stdbool.h>
#include <stdint.h>
#include <sys/vfs.h>

// The parts of the kernel's `struct statx` that we read. musl comes without the kernel's headers.
struct aion_statx {
  uint32_t mask;
  uint32_t before_inode[7];
  uint64_t inode;
  uint64_t before_birth[5];
  int64_t birth_seconds;
  uint32_t birth_nanoseconds;
  uint32_t rest[41];
};

_Static_assert(sizeof(struct aion_statx) == 256, "the kernel fills 256 bytes");

// Under names of our own, because a C library may declare them too, with other types.
extern int aion_call_statx(int, const char *, int, unsigned int, struct aion_statx *) __asm__("statx");
extern int aion_sync_file_range(int, int64_t, int64_t, unsigned int) __asm__("sync_file_range");

static inline bool aion_read_birth(int folder, const char *name, struct aion_statx *status) {
  const unsigned int wanted = 0x100 | 0x800;  // STATX_INO and STATX_BTIME
  return aion_call_statx(folder, name, 0, wanted, status) == 0 && (status->mask & wanted) == wanted;
}

// With the flag SYNC_FILE_RANGE_WRITE alone: it waits for no write, and leaves errors to the next sync.
static inline void aion_begin_writeback(int descriptor, int64_t length) {
  aion_sync_file_range(descriptor, 0, length, 2);
}

// The magic number of statfs(2); 0 after an error.
static inline uint32_t aion_file_system_type(int descriptor) {
  struct statfs status;
  return fstatfs(descriptor, &status) == 0 ? (uint32_t)status.f_type : 0;
}

// Swift cannot call prctl, because it takes a variable number of arguments.
extern int aion_call_prctl(int, ...) __asm__("prctl");

static inline void aion_adopt_orphans(void) { aion_call_prctl(36, 1UL); }  // PR_SET_CHILD_SUBREAPER

// Only glibc keeps the free pages in the middle of its heap.
#ifdef __GLIBC__
extern int aion_call_malloc_trim(unsigned long) __asm__("malloc_trim");
static inline void aion_trim_heap(void) { aion_call_malloc_trim(0); }
#else
static inline void aion_trim_heap(void) {}
#endif
