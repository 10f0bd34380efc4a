// Stand-ins for the only three functions that would need a newer glibc than 2.34, which RHEL 9 has. Lockstep calls none
// of them, but the static libraries that it is linked with refer to them. tools/check-programs finds new ones.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <math.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/random.h>

#if __GLIBC_PREREQ(2, 35)

/// For Swift's Glibc module. The square of a float cannot overflow a double.
float hypotf(float x, float y) { return isinf(x) || isinf(y) ? INFINITY : (float)sqrt((double)x * x + (double)y * y); }

/// For libgcc's unwinder. Without glibc's function, a C++ exception ends the program, as it would in Swift code anyway.
int _dl_find_object(void *address, struct dl_find_object *result) {
    __typeof__(&_dl_find_object) function = (__typeof__(&_dl_find_object))dlsym(RTLD_NEXT, "_dl_find_object");
    return function == NULL ? -1 : function(address, result);
}

#endif

#if __GLIBC_PREREQ(2, 36)

/// For libstdc++'s `random_device`.
uint32_t arc4random(void) {
    uint32_t value;
    if (getrandom(&value, sizeof value, 0) != sizeof value) abort();
    return value;
}

#endif

// Shared libraries must keep using glibc's functions.
__asm__(
#if __GLIBC_PREREQ(2, 35)
    ".hidden hypotf, _dl_find_object\n"
#endif
#if __GLIBC_PREREQ(2, 36)
    ".hidden arc4random\n"
#endif
    "");
