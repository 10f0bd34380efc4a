// The measuring loop that the clients share.
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { WARM_UP_COUNT = 50 };

static double microseconds(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec * 1e6 + (double)time.tv_nsec / 1e3;
}

static int ascending(const void *left, const void *right) {
    double difference = *(const double *)left - *(const double *)right;
    return (difference > 0) - (difference < 0);
}

// Calls `operation` repeatedly, one call at a time, and prints the median duration in µs.
static void print_median(void (*operation)(void), size_t count) {
    double *times = count > 0 ? calloc(count, sizeof *times) : NULL;
    if (!times) fprintf(stderr, "cannot measure %zu calls\n", count), exit(1);
    for (int i = 0; i < WARM_UP_COUNT; i++) operation();
    for (size_t i = 0; i < count; i++) {
        double begin = microseconds();
        operation();
        times[i] = microseconds() - begin;
    }
    qsort(times, count, sizeof *times, ascending);
    printf("%.0f\n", times[count / 2]);
    free(times);
}
