#include "late.h"

#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sysexits.h>

void *lockstep_late_symbol(const char *library, const char *symbol) {
    void *handle = dlopen(library, RTLD_NOW | RTLD_LOCAL);
    void *address = handle == NULL ? NULL : dlsym(handle, symbol);
    if (address == NULL) {
        fprintf(stderr, "lockstep needs the library %s: %s\n", library, dlerror());
        _Exit(EX_UNAVAILABLE);
    }
    return address;
}

const char *lockstep_late_choice(_Atomic(const char *) *chosen, const char *preferred, const char *other) {
    if (*chosen == NULL && dlopen(preferred, RTLD_NOW | RTLD_LOCAL) != NULL) *chosen = preferred;
    if (*chosen == NULL && dlopen(other, RTLD_NOW | RTLD_LOCAL) != NULL) *chosen = other;
    return *chosen == NULL ? preferred : *chosen;
}
