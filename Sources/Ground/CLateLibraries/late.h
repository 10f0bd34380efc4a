#pragma once
#include <stddef.h>

/// Returns the address of a symbol. If the library is not installed, exits the process as the dynamic linker would.
void *lockstep_late_symbol(const char *library, const char *symbol);

/// Returns the first of two sonames that can be loaded, or the preferred one if neither can, and keeps it in `chosen`.
const char *lockstep_late_choice(_Atomic(const char *) *chosen, const char *preferred, const char *other);

/// Defines `soname()` for a library whose name differs between distributions. The choice is made once, because objects of
/// one library must not be passed to the other, which may be installed while the daemon runs.
#define LATE_SONAMES(preferred, other)                          \
    static const char *soname(void) {                           \
        static _Atomic(const char *) chosen;                    \
        return lockstep_late_choice(&chosen, preferred, other); \
    }

/// Defines a hidden stub for a library function. The stub loads the library on first use and forwards the call.
#define LATE(library, result, name, parameters, arguments)                                                       \
    __attribute__((visibility("hidden"))) result name parameters {                                               \
        static _Atomic(__typeof__(&name)) known;                                                                 \
        __typeof__(&name) function = known;                                                                      \
        if (function == NULL) known = function = (__typeof__(&name))lockstep_late_symbol(library, #name);        \
        return function arguments;                                                                               \
    }
