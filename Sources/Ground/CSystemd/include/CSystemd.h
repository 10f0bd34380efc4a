// systemd's D-Bus library, loaded on demand. systemd.c lists the usable functions.
#pragma once
#include <systemd/sd-bus.h>

/// Loads the library. Returns NULL on success, and otherwise the reason. Call it before any other function.
const char *lockstep_load_systemd(void);
