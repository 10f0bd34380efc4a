"""Namespaces of our own: nothing of a run touches the machine, and all of it ends with us, however we end."""
import ctypes
import glob
import os
import signal
import subprocess
import sys
import traceback

import thawing

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, CLONE_NEWPID, CLONE_NEWNET = 0x00020000, 0x20000000, 0x40000000
PR_SET_PDEATHSIG, PR_CAPBSET_DROP = 1, 24
CAP_SYS_BOOT, CAP_SYS_TIME = 22, 25


def run_apart(work):
    """Calls `work()` in a process with a network, mounts and process ids of its own; its exit status is what `work` returns."""
    sys.stdout.flush()
    guard = os.fork()
    if guard == 0:
        # A process can change its namespaces for good only; so this one does it, and not the caller.
        os._exit(_dying_with_parent(lambda: _enter(work)))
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
    except BaseException:  # Nothing may unwind into what the fork has copied.
        traceback.print_exc()
        return 70
    finally:
        sys.stdout.flush()


def _enter(work):
    thawing_guard = thawing.start_guard()
    if LIBC.unshare(CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot make namespaces")
    keeper = os.fork()
    if keeper == 0:
        os._exit(_dying_with_parent(lambda: _keep(work)))
    thawing_guard.close()
    return os.waitstatus_to_exitcode(os.waitpid(keeper, 0)[1]) & 0xFF


def _keep(work):
    """The first process of the new ids only buries orphans. When it dies, the kernel ends everybody in there."""
    def begin():
        os.setsid()
        _furnish()
        return work()

    worker = os.fork()
    if worker == 0:
        os._exit(_dying_with_parent(begin))
    while True:
        child, status = os.wait()
        if child == worker:
            return os.waitstatus_to_exitcode(status) & 0xFF


def _furnish():
    """Mounts that fit the new namespaces; devices that could hurt the machine are not there."""
    def mount(*words):
        subprocess.run(["mount", *words], check=True)

    mount("--make-rprivate", "/")
    mount("-t", "proc", "proc", "/proc")
    mount("-t", "tmpfs", "tmpfs", "/run")
    for device in glob.glob("/proc/sysrq-trigger") + glob.glob("/dev/watchdog*"):
        mount("--bind", "/dev/null", device)
    for capability in (CAP_SYS_BOOT, CAP_SYS_TIME):
        LIBC.prctl(PR_CAPBSET_DROP, capability)
