// Late loading for libraries that may not be installed. Swift calls the library's loader first, and reports its error.
#pragma once
#include "late.h"

#include <dlfcn.h>

/// Returns the address of a variable or a variadic function, with the type that the library's header declares.
#define LATE_ADDRESS(library, name) ((__typeof__(&name))lockstep_late_symbol(library, #name))

#define LATE_CHECK(library, result, name, parameters, arguments)                                                 \
    if ((handle = dlopen(library, RTLD_NOW | RTLD_LOCAL)) == NULL || dlsym(handle, #name) == NULL) return dlerror();

/// Defines each function in the list with LATE, and a function `loader` that checks that all of them are available.
/// The loader returns NULL on success, and otherwise the dynamic linker's message, which the caller must copy at once.
#define LATE_OPTIONAL(loader, list)                                                                              \
    list(LATE)                                                                                                   \
    const char *loader(void) {                                                                                   \
        void *handle;                                                                                            \
        list(LATE_CHECK)                                                                                         \
        return NULL;                                                                                             \
    }
