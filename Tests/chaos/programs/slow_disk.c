// Preloaded into a daemon. While the dial $CHAOS_DISK is nonzero, every sync blocks. Unlike with a frozen file system, the blocked process can
// still be killed.
#define _GNU_SOURCE
#include "dial.h"
#include <dlfcn.h>
#include <time.h>

static const volatile int64_t *is_hanging;

__attribute__((constructor)) static void begin(void) {
    if (!is_hanging) is_hanging = dial("CHAOS_DISK");
}

static int synchronise(const char *name, int file) {
    begin();
    while (*is_hanging) nanosleep(&(struct timespec){0, 20000000}, NULL);
    int (*real)(int);
    *(void **)&real = dlsym(RTLD_NEXT, name);
    return real(file);
}

int fsync(int file) { return synchronise("fsync", file); }
int fdatasync(int file) { return synchronise("fdatasync", file); }
