/* Assertions for the C tests. A failed check is reported and counted, and the test continues. */
#ifndef LOCKSTEP_TESTS_CHECK_H
#define LOCKSTEP_TESTS_CHECK_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>

static atomic_int check_count, check_failure_count;

static inline bool check_that(bool holds, const char *file, int line, const char *text) {
    check_count++;
    if (holds) return true;
    check_failure_count++;
    fprintf(stderr, "%s:%d: failed: %s\n", file, line, text);
    return false;
}

static inline bool check_equal(long long expected, long long actual, const char *file, int line, const char *name,
                               const char *call) {
    if (check_that(expected == actual, file, line, call)) return true;
    fprintf(stderr, "    expected %s (%lld), but got %lld\n", name, expected, actual);
    return false;
}

/* Both macros evaluate their arguments once, and return whether the check passed. */
#define CHECK(...) check_that((__VA_ARGS__), __FILE__, __LINE__, #__VA_ARGS__)
#define EXPECT(expected, ...) \
    check_equal((long long)(expected), (long long)(__VA_ARGS__), __FILE__, __LINE__, #expected, #__VA_ARGS__)

/* Prints the totals, and returns the exit status of the test. */
static inline int check_summary(void) {
    printf("%d checks, %d failed\n", check_count, check_failure_count);
    return check_failure_count > 0 || check_count == 0;
}

#endif
