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

// As with hpwdt, the machine stops this much earlier, unless the pretimeout is turned off.
static int timeout, pretimeout = 9;

// The node n2 has ipmi_watchdog, which does not announce that it survives a close.
static struct watchdog_info identity(void) {
    char name[65] = "";
    gethostname(name, sizeof name - 1);
    if (strcmp(name, "n2") == 0) return (struct watchdog_info){.identity = "IPMI"};
    return (struct watchdog_info){.options = WDIOF_MAGICCLOSE, .identity = "simulated"};
}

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
    case WDIOC_GETSUPPORT: *(struct watchdog_info *)argument = identity(); return 0;
    case WDIOC_GETTIMEOUT: *(int *)argument = timeout; return 0;
    case WDIOC_GETPRETIMEOUT: *(int *)argument = pretimeout; return 0;
    case WDIOC_SETPRETIMEOUT: pretimeout = *(int *)argument; return 0;
    case WDIOC_SETOPTIONS: return 0;
    case WDIOC_KEEPALIVE: return send_byte(device, '.');
    // As in Linux, setting the timeout is also a ping.
    case WDIOC_SETTIMEOUT:
        timeout = *(int *)argument;
        return send_byte(device, SET_TIMEOUT + (timeout > pretimeout ? timeout - pretimeout : 1));
    default: return (int)syscall(SYS_ioctl, device, request, argument);
    }
}
