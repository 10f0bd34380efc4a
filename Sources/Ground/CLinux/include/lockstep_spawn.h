// Starts child processes. Swift code uses `Subprocess` in the Linux module, which documents the options.
#pragma once
#include <stdbool.h>
#include <sys/types.h>

#define LOCKSTEP_SPAWN_DESCRIPTORS 4

struct lockstep_spawn_options {
    /// The caller's descriptors that become 0 to 3 in the child; -1 leaves a descriptor unchanged.
    int descriptors[LOCKSTEP_SPAWN_DESCRIPTORS];
    bool searches_path, new_session, supervised, isolated, changes_account, keeps_groups;
    uid_t user;
    gid_t group;
    /// The `cgroup.procs` files of the control groups to join, up to a null pointer. It may be null itself.
    char *_Nullable const *_Nullable control_groups;
};

/// Starts `path` and stores its process ID. A null `environment` means the caller's. Returns 0 or an error number.
int lockstep_spawn(
    const char *_Nonnull path, char *_Nullable const *_Nonnull arguments, char *_Nullable const *_Nullable environment,
    const struct lockstep_spawn_options *_Nonnull options, pid_t *_Nonnull process);

/// Creates a pipe whose ends are close-on-exec and numbered 3 or above. The read end is non-blocking. Returns 0, or -1 with errno.
int lockstep_pipe(int ends[_Nonnull 2]);

/// Creates connected stream sockets that are close-on-exec and numbered 3 or above. The first is non-blocking. Returns 0, or -1
/// with errno.
///
/// Unlike a pipe, a socket can be written with MSG_NOSIGNAL, so a dead reader causes an error instead of SIGPIPE.
int lockstep_socket_pair(int ends[_Nonnull 2]);

/// Creates an in-memory file that is close-on-exec and numbered 3 or above. Returns -1 with errno on failure. See memfd_create(2).
int lockstep_memory_file(const char *_Nonnull name);

/// Makes this process the parent of its orphaned descendants. Returns 0, or -1 with errno. See PR_SET_CHILD_SUBREAPER in prctl(2).
int lockstep_adopt_orphans(void);
