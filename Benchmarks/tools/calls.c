// calls COUNT PROGRAM NAME WORDS...: calls a program by a name so many times; prints the medians of CPU time and of duration, in
// microseconds, and the last exit status. What it measures is a millisecond or two, which a script around it would blur.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static int ascending(const void *left, const void *right) {
    long a = *(const long *)left, b = *(const long *)right;
    return (a > b) - (a < b);
}

static long microseconds(struct timeval time) { return time.tv_sec * 1000000L + time.tv_usec; }

int main(int argument_count, char **arguments) {
    int count = argument_count > 3 ? atoi(arguments[1]) : 0, status = 0;
    if (count < 1) return 64;
    long *spent = calloc(count, sizeof *spent), *passed = calloc(count, sizeof *passed);
    if (spent == NULL || passed == NULL) return 71;
    for (int call = 0; call < count; call++) {
        struct timespec begin, end;
        struct rusage usage;
        clock_gettime(CLOCK_MONOTONIC, &begin);
        pid_t child = vfork();
        if (child == 0) {
            int nothing = open("/dev/null", O_RDWR);
            for (int descriptor = 0; descriptor < 3; descriptor++) dup2(nothing, descriptor);
            execvp(arguments[2], arguments + 3);
            _exit(127);
        }
        if (child < 0 || wait4(child, &status, 0, &usage) < 0) return 71;
        clock_gettime(CLOCK_MONOTONIC, &end);
        spent[call] = microseconds(usage.ru_utime) + microseconds(usage.ru_stime);
        passed[call] = (end.tv_sec - begin.tv_sec) * 1000000L + (end.tv_nsec - begin.tv_nsec) / 1000;
    }
    qsort(spent, count, sizeof *spent, ascending);
    qsort(passed, count, sizeof *passed, ascending);
    printf("%ld %ld %d\n", spent[count / 2], passed[count / 2], WEXITSTATUS(status));
    return 0;
}
