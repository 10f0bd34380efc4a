// A dial is a number that the harness changes while a program runs: the first eight bytes of the file that an environment variable names.
#pragma once
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static const volatile int64_t *dial(const char *variable) {
    static const volatile int64_t zero = 0;
    const char *path = getenv(variable);
    int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) return &zero;
    void *page = mmap(NULL, sizeof zero, PROT_READ, MAP_SHARED, file, 0);
    close(file);
    return page == MAP_FAILED ? &zero : page;
}
