// GnuTLS, loaded on demand: only remote nodes, invitations and the web UI need it. gnutls.c lists the usable functions.
#pragma once
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>

/// Loads the library. Returns NULL on success, and otherwise the reason. Call it before any other function.
const char *lockstep_load_gnutls(void);
