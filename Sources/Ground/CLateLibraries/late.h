#pragma once
#include <stddef.h>

/// Returns the address of a symbol. If the library is not installed, exits the process as the dynamic linker would.
void *lockstep_late_symbol(const char *library, const char *symbol);

/// Defines a hidden stub for a library function. The stub loads the library on first use and forwards the call.
#define LATE(library, result, name, parameters, arguments)                                                       \
    __attribute__((visibility("hidden"))) result name parameters {                                               \
        static _Atomic(__typeof__(&name)) known;                                                                 \
        __typeof__(&name) function = known;                                                                      \
        if (function == NULL) known = function = (__typeof__(&name))lockstep_late_symbol(library, #name);        \
        return function arguments;                                                                               \
    }
