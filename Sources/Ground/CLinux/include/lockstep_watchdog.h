// Thin wrappers for kernel watchdog devices. See Documentation/watchdog/watchdog-api.rst in the Linux sources.
#pragma once

/// The buffer size for a device name, including the terminating NUL.
#define LOCKSTEP_WATCHDOG_NAME_SIZE 33

/// Gets the device's name. Returns -1 with errno if the file is not a watchdog. WDIOC_GETSUPPORT.
int lockstep_watchdog_identify(int device, char *_Nonnull name);

/// Returns whether the device keeps running when its process dies. WDIOF_MAGICCLOSE.
int lockstep_watchdog_survives_close(int device);

/// Sets the timeout in seconds. Returns -1 with errno if the device refuses. WDIOC_SETTIMEOUT.
int lockstep_watchdog_set_timeout(int device, int seconds);

/// Returns the current timeout in seconds, or -1 with errno if the device does not report it. WDIOC_GETTIMEOUT.
int lockstep_watchdog_timeout(int device);

/// Returns the pretimeout in seconds, or -1 with errno if the device does not report it. WDIOC_GETPRETIMEOUT.
int lockstep_watchdog_pretimeout(int device);

/// Turns the pretimeout off. Returns -1 with errno if the device refuses. WDIOC_SETPRETIMEOUT.
int lockstep_watchdog_clear_pretimeout(int device);

/// Starts the watchdog timer (WDIOC_SETOPTIONS with WDIOS_ENABLECARD). Returns 0, or -1 with errno.
int lockstep_watchdog_enable(int device);

/// Pings the watchdog, which restarts its timer (WDIOC_KEEPALIVE). Returns 0, or -1 with errno.
int lockstep_watchdog_keep_alive(int device);
