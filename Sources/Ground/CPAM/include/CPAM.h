// PAM, loaded on demand, and shadow.h, which Swift's Glibc module omits. pam.c lists the usable functions.
#pragma once
#include <security/pam_appl.h>
#include <shadow.h>

/// Loads the library. Returns NULL on success, and otherwise the reason. Call it before any other function.
const char *lockstep_load_pam(void);
