"""Crashes the daemons of containers."""
import ctypes
import glob
import signal

from harness import final_check, read_file

REPORT = "/var/lib/lockstep/crash-daemon.txt"


def daemon(host, name="lockstepd"):
    """Returns the ID that the oldest process with this name has outside the container."""
    named = [pid for pid in host.pids() if read_file(f"/proc/{pid}/comm") == f"{name[:15]}\n"]
    return min(named, key=lambda pid: float((read_file(f"/proc/{pid}/stat").split()[21:] or ["inf"])[0]))


def threads(pid):
    """Returns the ID of one thread for each name."""
    return {read_file(path).strip(): int(path.split("/")[4]) for path in glob.glob(f"/proc/{pid}/task/*/comm")}


def crash(*hosts, thread="manager", number=signal.SIGILL, process="lockstepd"):
    """Sends a signal to a thread on all these hosts at once. By default, it is the signal of a failed run-time check."""
    final_check.expect(rf'thread "{thread}" crashed with {number.name}|status=\d+/{number.name[3:]}')
    for pid, target in [(pid, threads(pid)[thread]) for pid in (daemon(host, process) for host in hosts)]:
        assert ctypes.CDLL(None).tgkill(pid, target, number) == 0
