// Preloaded into a daemon. Adds the seconds in the dial $CHAOS_CLOCK to the wall clock, so that one node's clock can jump while the host's does
// not. The monotonic clocks are not affected, just as when an administrator sets the time.
#define _GNU_SOURCE
#include "dial.h"
#include <dlfcn.h>
#include <sys/time.h>
#include <time.h>

static const volatile int64_t *offset;
static int (*real_clock_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void begin(void) {
    if (offset) return;
    *(void **)&real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    offset = dial("CHAOS_CLOCK");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    begin();  // Other libraries may ask for the time before our constructor ran.
    int result = real_clock_gettime(clock, time);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) time->tv_sec += *offset;
    return result;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
    (void)zone;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result) *result = now.tv_sec;
    return now.tv_sec;
}
