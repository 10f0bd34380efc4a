"""Runs a test in private namespaces, so that it cannot affect the host and leaves nothing behind, however it ends."""
import ctypes
import glob
import os
import signal
import sys
import traceback

from harness import freeze_guard, run

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, CLONE_NEWPID, CLONE_NEWNET = 0x00020000, 0x20000000, 0x40000000
PR_SET_PDEATHSIG, PR_CAPBSET_DROP = 1, 24
CAP_SYS_BOOT, CAP_SYS_TIME = 22, 25


def run_in_sandbox(work, tmpfs=None, allows_reboot=False):
    """Calls `work()` in a process with its own network, mounts and process IDs, and returns its result as an exit status.

    The directory `tmpfs` is backed by memory. With `allows_reboot`, containers may call reboot(2), which only ends the container.
    """
    def begin():
        os.setsid()
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        _protect_host(allows_reboot)
        if tmpfs:
            run("mount", "-t", "tmpfs", "tmpfs", tmpfs)
        return work() or 0

    sys.stdout.flush()
    guard = os.fork()
    if guard == 0:
        # unshare(2) cannot be undone, so a child calls it.
        os._exit(_dying_with_parent(lambda: _enter(begin)))
    try:
        return os.waitstatus_to_exitcode(os.waitpid(guard, 0)[1])
    except BaseException:
        os.kill(guard, signal.SIGKILL)
        os.waitpid(guard, 0)
        raise


def _dying_with_parent(work):
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    try:
        return work()
    except BaseException:  # A forked child must not unwind into its parent's stack frames.
        traceback.print_exc()
        return 70
    finally:
        sys.stdout.flush()


def _enter(work):
    guard = freeze_guard.start()
    if LIBC.unshare(CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot create namespaces")
    init = os.fork()
    if init == 0:
        os._exit(_dying_with_parent(lambda: _act_as_init(work)))
    guard.close()
    return os.waitstatus_to_exitcode(os.waitpid(init, 0)[1]) & 0xFF


def _act_as_init(work):
    """Reaps orphans until the work is done. When this process exits, the kernel kills all others in the PID namespace."""
    worker = os.fork()
    if worker == 0:
        os._exit(_dying_with_parent(work))
    while True:
        child, status = os.wait()
        if child == worker:
            return os.waitstatus_to_exitcode(status) & 0xFF


def _protect_host(allows_reboot):
    """Mounts /proc and /run for the new namespaces, and takes away every means of resetting the host or setting its clock."""
    run("mount", "--make-rprivate", "/")
    run("mount", "-t", "proc", "proc", "/proc")
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    for device in glob.glob("/proc/sysrq-trigger") + glob.glob("/dev/watchdog*"):
        run("mount", "--bind", "/dev/null", device)
    LIBC.prctl(PR_CAPBSET_DROP, CAP_SYS_TIME)
    if not allows_reboot:
        LIBC.prctl(PR_CAPBSET_DROP, CAP_SYS_BOOT)
