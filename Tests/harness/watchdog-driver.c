// Preloaded into lockstepd, this makes the FIFO of watchdog.py look like a kernel watchdog at /dev/watchdog, which `fencing setup witness` requires.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/watchdog.h>
#include <stdarg.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SET_TIMEOUT = 128 };

static int timeout;

int stat(const char *path, struct stat *status) {
    int result = fstatat(AT_FDCWD, path, status, 0);
    if (result == 0 && S_ISFIFO(status->st_mode) && strcmp(path, "/dev/watchdog") == 0) status->st_mode ^= S_IFIFO ^ S_IFCHR;
    return result;
}

static int send_byte(int device, int value) { return write(device, &(unsigned char){(unsigned char)value}, 1) == 1 ? 0 : -1; }

int ioctl(int device, unsigned long request, ...) {
    va_list arguments;
    va_start(arguments, request);
    void *argument = va_arg(arguments, void *);
    va_end(arguments);
    switch (request) {
    case WDIOC_GETSUPPORT: *(struct watchdog_info *)argument = (struct watchdog_info){.options = WDIOF_MAGICCLOSE, .identity = "simulated"}; return 0;
    case WDIOC_GETTIMEOUT: *(int *)argument = timeout; return 0;
    case WDIOC_SETOPTIONS: return 0;
    case WDIOC_KEEPALIVE: return send_byte(device, '.');
    // As in Linux, setting the timeout is also a ping.
    case WDIOC_SETTIMEOUT: return send_byte(device, SET_TIMEOUT + (timeout = *(int *)argument));
    default: return (int)syscall(SYS_ioctl, device, request, argument);
    }
}
