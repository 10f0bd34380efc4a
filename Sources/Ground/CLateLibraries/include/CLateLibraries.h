// Stubs that load libxml2, Jansson, bzip2 and libcrypto on first use. The libraries' own headers declare most of the functions.
// Loading all of them at startup would dominate the run time of a short command, and most commands need none.
#pragma once
#include <stddef.h>

/// Writes the 16 bytes of an MD5 digest to `digest`.
void lockstep_md5(const unsigned char *bytes, size_t count, unsigned char *digest);

/// These load a library now instead of on first use, so that a daemon does not need the disk for it later.
void lockstep_load_bzip2(void);
void lockstep_load_jansson(void);
