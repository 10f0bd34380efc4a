#define _GNU_SOURCE
#include "CLinux.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/rtnetlink.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

int lockstep_pidfd_open(pid_t pid) { return (int)syscall(SYS_pidfd_open, pid, 0); }

int lockstep_pidfd_signal(int descriptor, int signal) {
    return (int)syscall(SYS_pidfd_send_signal, descriptor, signal, NULL, 0);
}

int lockstep_pidfd_wait_status(int descriptor) {
    // The first version of `struct pidfd_info`, which older kernel headers lack.
    enum { exit_information = 1 << 3 };
    struct {
        uint64_t mask, control_group;
        uint32_t identifiers[11];
        int32_t wait_status;
    } information = {.mask = exit_information};
    if (ioctl(descriptor, _IOWR(0xFF, 11, information), &information) != 0) return -1;
    return information.mask & exit_information ? information.wait_status : -1;
}

int lockstep_open_sysfs(void) {
    // From <linux/mount.h>, which conflicts with <sys/mount.h> in some versions of glibc.
    enum { close_on_exec = 1, command_create = 6 };
    int context = (int)syscall(SYS_fsopen, "sysfs", close_on_exec);
    if (context < 0) return -1;
    bool is_created = syscall(SYS_fsconfig, context, command_create, NULL, NULL, 0) == 0;
    int root = is_created ? (int)syscall(SYS_fsmount, context, close_on_exec, 0) : -1;
    close(context);
    return root;
}

int lockstep_enter_network_namespace(int descriptor) { return setns(descriptor, CLONE_NEWNET); }

int lockstep_peer_credentials(int socket, pid_t *pid, uid_t *uid, gid_t *gid) {
    struct ucred credentials;
    socklen_t length = sizeof credentials;
    if (getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &credentials, &length) != 0) return -1;
    *pid = credentials.pid;
    *uid = credentials.uid;
    *gid = credentials.gid;
    return 0;
}

int lockstep_accept(int listener) { return accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK); }

void lockstep_name_thread(const char *name) { (void)prctl(PR_SET_NAME, (unsigned long)name, 0, 0, 0); }

int lockstep_open_network_events(void) {
    struct sockaddr_nl groups = {
        .nl_family = AF_NETLINK, .nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
    int descriptor = socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (descriptor < 0 || bind(descriptor, (struct sockaddr *)&groups, sizeof groups) == 0) return descriptor;
    close(descriptor);
    return -1;
}

/// Landlock covers contents, names and signals. The structures and bits are those of <linux/landlock.h>, which may be older.
static int forbid_changing_contents(void) {
    enum { create_ruleset = 444, add_rule = 445, restrict_self = 446, version_query = 1, path_beneath = 1 };
    enum { write_file = 1 << 1, remove_or_make = 0x1ff0, truncate_file = 1 << 14, signals = 1 << 1 };
    long version = syscall(create_ruleset, NULL, 0, version_query);
    if (version < 0) return -1;
    uint64_t writes = write_file | (version >= 3 ? truncate_file : 0);
    struct {
        uint64_t files, network, scopes;
    } handled = {writes | remove_or_make, 0, version >= 6 ? signals : 0};
    int ruleset = (int)syscall(create_ruleset, &handled, sizeof handled, 0);
    if (ruleset < 0) return -1;
    struct __attribute__((packed)) {
        uint64_t allowed;
        int32_t file;
    } null = {writes, open("/dev/null", O_PATH | O_CLOEXEC)};
    bool isDone = syscall(add_rule, ruleset, path_beneath, &null, 0) == 0 && syscall(restrict_self, ruleset, 0) == 0;
    close(null.file);
    close(ruleset);
    return isDone ? 0 : -1;
}

static int forbid_changing_permissions(void) {
#define REFUSE(call) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EACCES)
    enum { fchmodat2 = 452 };
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
#ifdef SYS_chmod
        REFUSE(SYS_chmod), REFUSE(SYS_chown), REFUSE(SYS_lchown),
#endif
        REFUSE(SYS_fchmod), REFUSE(SYS_fchmodat), REFUSE(fchmodat2), REFUSE(SYS_fchown), REFUSE(SYS_fchownat),
        REFUSE(SYS_setxattr), REFUSE(SYS_lsetxattr), REFUSE(SYS_fsetxattr), REFUSE(SYS_utimensat),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
#undef REFUSE
    struct sock_fprog filter = {sizeof steps / sizeof *steps, steps};
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);
}

int lockstep_forbid_writes(void) {
    // This fails only for a user who does not have these capabilities anyway.
    const unsigned long dropped[] = {CAP_NET_ADMIN, CAP_SYS_ADMIN, CAP_SYS_BOOT, CAP_SYS_MODULE, CAP_SYS_RAWIO, CAP_SYS_TIME};
    for (size_t i = 0; i < sizeof dropped / sizeof *dropped; i++) (void)prctl(PR_CAPBSET_DROP, dropped[i], 0, 0, 0);
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || forbid_changing_contents() != 0) return -1;
    return forbid_changing_permissions();
}
