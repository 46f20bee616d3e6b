#include <stdint.h>
#include <time.h>

static inline int64_t aion_nanoseconds_since_1970(void) {
  struct timespec time;
  clock_gettime(CLOCK_REALTIME, &time);
  return (int64_t)time.tv_sec * 1000000000 + time.tv_nsec;
}
