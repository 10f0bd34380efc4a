"""Runs a test in private namespaces, so that it cannot affect the host and leaves nothing behind, however it ends."""
import contextlib
import ctypes
import glob
import json
import os
import shutil
import signal
import sys
import tempfile
import traceback

from harness import BINARIES, REPOSITORY, cgroup, final_check, freeze_guard, read_file, run, write_file

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, CLONE_NEWCGROUP, CLONE_NEWIPC, CLONE_NEWPID, CLONE_NEWNET = 0x00020000, 0x02000000, 0x08000000, 0x20000000, 0x40000000
PR_SET_PDEATHSIG, PR_CAPBSET_DROP = 1, 24
CAP_SYS_BOOT, CAP_SYS_TIME = 22, 25
# The host's network namespace, through which a test with a private /tmp can reach the package mirror.
HOST_NETWORK = "/run/host-network"


def run_in_sandbox(work, tmpfs=None, allows_reboot=False, tmp=None, limit=None, logs=None, report_cpu=None):
    """Calls `work()` in a process with its own network, mounts and process IDs, and returns its result as an exit status.

    The directory `tmpfs` is backed by memory. With `allows_reboot`, containers may call reboot(2), which only ends the container.
    After `limit` seconds, everything in the sandbox is killed, and the status is 124.

    With `tmp`, the sandbox stands in for a whole host: that directory is its /tmp, and it also has its own /dev/shm and cgroups.
    `report_cpu` then gets the seconds of CPU time that its processes have used.

    The work ends with the final check, which searches the directory `logs` (default: `tmp`). If that fails, the status is `final_check.FAILED`.
    """
    group = tmp and tempfile.mkdtemp(prefix="lockstep-test.", dir=cgroup.systemd_hierarchy())
    # This may be within another sandbox.
    host_network = os.open(HOST_NETWORK if os.path.exists(HOST_NETWORK) else "/proc/self/ns/net", os.O_RDONLY)
    resolver = read_file("/etc/resolv.conf")

    def begin():
        os.setsid()
        # These may have been ignored or caught, for example by nohup or pytest.
        for number in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM):
            signal.signal(number, signal.SIG_DFL)
        _protect_host(allows_reboot)
        if tmp:
            os.mkdir(tmp)
        # The new /tmp may hide this directory, and has mounts that must not be searched.
        searched = [f"/proc/{os.getpid()}/fd/{os.open(logs or tmp, os.O_PATH)}"] if logs or tmp else []
        if tmpfs:
            run("mount", "-t", "tmpfs", "tmpfs", tmpfs)
        if tmp:
            _replace_cgroups(group)
            _replace_temporary_directories(tmp)
        _set_up_network(host_network, resolver)
        try:
            status = work() or 0
            final_check.require(*searched)
        except final_check.Failure as failure:
            print(failure)
            return final_check.FAILED
        return status

    sys.stdout.flush()
    guard = os.fork()
    if guard == 0:
        # unshare(2) cannot be undone, so a child calls it.
        os._exit(_dying_with_parent(lambda: _enter(begin, limit)))
    try:
        return os.waitstatus_to_exitcode(os.waitpid(guard, 0)[1])
    except BaseException:
        os.kill(guard, signal.SIGKILL)
        os.waitpid(guard, 0)
        raise
    finally:
        os.close(host_network)
        if group:
            if report_cpu and cgroup.unified_hierarchy():
                report_cpu(cgroup.ControlGroup(group).cpu_seconds())
            cgroup.remove_tree(group)


def result_from_sandbox(work, name):
    """Calls `work()` in a sandbox that stands in for a whole host.

    Returns its result, which must be JSON, or None if it or the final check failed, and a directory with what it left in /tmp,
    apart from /tmp/lab.
    """
    directory = tempfile.mkdtemp(prefix=f"lockstep-{name}.")
    try:
        status = run_in_sandbox(lambda: write_file("/tmp/result.json", json.dumps(work())), allows_reboot=True, tmp=f"{directory}/logs")
    finally:
        shutil.rmtree(f"{directory}/logs/lab", ignore_errors=True)
    return json.loads(read_file(f"{directory}/logs/result.json")) if status == 0 else None, directory


@contextlib.contextmanager
def inside_network(path):
    """Moves the calling thread into a network namespace for the duration of a `with` block. A socket that it creates there stays there."""
    with open("/proc/thread-self/ns/net", "rb") as own, open(path, "rb") as other:
        if LIBC.setns(other.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), f"cannot enter {path}")
        try:
            yield
        finally:
            LIBC.setns(own.fileno(), CLONE_NEWNET)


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


def _enter(work, limit):
    guard = freeze_guard.start()
    _unshare(CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWPID | CLONE_NEWNET)
    init = os.fork()
    if init == 0:
        os._exit(_dying_with_parent(lambda: _act_as_init(work, limit)))
    guard.close()
    return os.waitstatus_to_exitcode(os.waitpid(init, 0)[1]) & 0xFF


def _unshare(flags):
    if LIBC.unshare(flags) != 0:
        raise OSError(ctypes.get_errno(), "cannot create namespaces")


def _act_as_init(work, limit):
    """Reaps orphans until the work is done. When this process exits, the kernel kills all others in the PID namespace."""
    worker = os.fork()
    if worker == 0:
        os._exit(_dying_with_parent(work))
    signal.signal(signal.SIGALRM, lambda *_: os._exit(124))
    signal.setitimer(signal.ITIMER_REAL, limit or 0)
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


def _bind(descriptor, target):
    """Mounts an open file or directory, which may no longer have a path."""
    run("mount", "--no-canonicalize", "--rbind", f"/proc/self/fd/{descriptor}", target, pass_fds=[descriptor])


def _replace_cgroups(group):
    os.chmod(group, 0o755)
    write_file(f"{group}/cgroup.procs", "0")
    _unshare(CLONE_NEWCGROUP)
    run("mount", "--bind", group, cgroup.systemd_hierarchy())


def _replace_temporary_directories(tmp):
    """The checkout, and directories that LOCKSTEP_ variables name, stay visible even if they are below /tmp."""
    needed = {REPOSITORY, BINARIES, *(value for name, value in os.environ.items() if name.startswith("LOCKSTEP_"))}
    hidden = {path: os.open(path, os.O_PATH) for path in sorted(needed) if path.startswith("/tmp/") and os.path.isdir(path)}
    os.chmod(tmp, 0o1777)
    run("mount", "--bind", tmp, "/tmp")
    for path, descriptor in hidden.items():
        if not os.path.exists(path):
            os.makedirs(path)
            _bind(descriptor, path)
    os.environ.pop("TMPDIR", None)
    tempfile.tempdir = None
    run("mount", "-t", "tmpfs", "tmpfs", "/dev/shm")
    os.mkdir("/run/lock")


def _set_up_network(host_network, resolver):
    run("ip", "link", "set", "lo", "up")
    write_file(HOST_NETWORK, "")
    _bind(host_network, HOST_NETWORK)
    # With systemd-resolved, this is a link into the host's /run.
    if (path := os.path.realpath("/etc/resolv.conf")).startswith("/run/"):
        write_file(path, resolver)
