// A log and marker files that are stored outside the nodes, so that they show what really happened regardless of a node's disk and clock.
// `active/SERVICE@NODE` exists while a resource runs. `ghost/SERVICE@NODE` exists if it was running when its node lost power, until the node is
// fenced or reboots. `control/NAME` makes agents fail.
#pragma once
#pragma GCC diagnostic ignored "-Wunused-function"
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static char truth[512];  // The directory.

static double seconds_now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

// Each line is a single write, so that lines from different processes do not interleave.
__attribute__((format(printf, 1, 2))) static void report(const char *format, ...) {
    char line[1024], path[600];
    int length = snprintf(line, sizeof line, "%.4f ", seconds_now());
    va_list values;
    va_start(values, format);
    length += vsnprintf(line + length, sizeof line - (size_t)length - 1, format, values);
    va_end(values);
    if (length > (int)sizeof line - 2) length = (int)sizeof line - 2;
    line[length++] = '\n';
    snprintf(path, sizeof path, "%s/agents.log", truth);
    int file = open(path, O_WRONLY | O_APPEND | O_CREAT, 0644);
    if (file < 0) return;
    if (write(file, line, (size_t)length) != length) perror(path);
    close(file);
}

static int create(const char *path) {
    int file = open(path, O_WRONLY | O_CREAT, 0644);
    if (file < 0) return -1;
    return close(file);
}

static int exists(const char *path) { return access(path, F_OK) == 0; }

// Returns the first bytes of a small file, or "" if it does not exist.
static const char *contents(const char *path) {
    static char text[128];
    int file = open(path, O_RDONLY);
    ssize_t length = file < 0 ? 0 : read(file, text, sizeof text - 1);
    if (file >= 0) close(file);
    text[length > 0 ? length : 0] = 0;
    return text;
}

// Returns the number in control/NAME, or 0 if it is not set.
static int control(const char *name) {
    char path[700];
    snprintf(path, sizeof path, "%s/control/%s", truth, name);
    return atoi(contents(path));
}

static void pause_for(int milliseconds) {
    struct timespec rest = {milliseconds / 1000, milliseconds % 1000 * 1000000L};
    while (nanosleep(&rest, &rest) != 0 && errno == EINTR) {}
}
