// libcpg and libquorum, loaded on demand: only a node that runs on Corosync needs them. corosync.c lists the usable functions.
#pragma once
#include <corosync/corotypes.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>

/// Loads the libraries. Returns NULL on success, and otherwise the reason. Call it before any other function.
const char *lockstep_load_corosync(void);
