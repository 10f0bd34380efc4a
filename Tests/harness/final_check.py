"""The check that every test cluster must pass before it is removed: no violated invariant, no crash, and no leftover process.

A daemon only logs a violated invariant, and a cluster recovers from a crash, so a test would notice neither by itself.
"""
import contextlib
import glob
import os
import re
import subprocess

from harness import read_file, wait_until

# The exit status of a sandbox or script whose cluster has failed this check.
FAILED = 66
# What no log may contain. This is an expression for both Python and `grep -E`.
ALARM = "|".join([
    "invariant violated at ",
    # The crash report of a daemon or its scheduler, and Swift's own.
    'thread "[^"]*" crashed with SIG', r"\.swift:[0-9]+: Fatal error", r"\*\*\* Program crashed",
    # systemd also sees the crashes that leave no report.
    r"lockstep[a-z-]*\.service: Main process exited, code=[a-z]+, status=[0-9]+/(ILL|TRAP|ABRT|BUS|FPE|SEGV)"])
LOGS = ("*.log", "*.journal", "*.journal~", "crash-*.txt")
# The processes that a daemon starts from its own program, and that must end with it.
HELPERS = ("lockstep-sched", "lockstep-checks")
# The seconds that a helper gets to notice that its daemon is gone.
PATIENCE = 20

_expected = []


class Failure(AssertionError):
    def __init__(self, problems):
        super().__init__("\n".join(["The final check of the cluster has failed:", *(f"    {problem}" for problem in problems[:20])]))


def expect(pattern):
    """Excuses the problems that match a regular expression, in the calling process. Only a test that causes them on purpose may do so."""
    _expected.append(pattern)


def require(*paths, owns=lambda pid: True):
    """Raises `Failure` if the logs in these files and directories contain an alarm, or a process that `owns` accepts is left over."""
    leftovers = [] if wait_until(PATIENCE, lambda: not _leftovers(owns), 0.2) else _leftovers(owns)
    if problems := alarms(*paths) + leftovers:
        raise Failure(problems)


def alarms(*paths):
    """Returns each alarm with the name of its log and the rest of its line. systemd's binary journals are searched too."""
    found = {}
    for path in filter(os.path.exists, paths):
        directory, name = (path, ".") if os.path.isdir(path) else os.path.split(path)
        words = ["grep", "--recursive", "--text", "--only-matching", "--with-filename", "--extended-regexp", *(f"--include={each}" for each in LOGS)]
        output = subprocess.run([*words, f"({ALARM})[[:print:]]*", name], cwd=directory, capture_output=True, env=os.environ | {"LC_ALL": "C"}).stdout
        for line in output.decode(errors="replace").splitlines():
            # A line that is in several logs is reported once.
            found.setdefault(line.partition(":")[2], line.removeprefix("./").replace(":", ": ", 1))
    return [line for line in found.values() if not any(re.search(pattern, line) for pattern in _expected)]


def _leftovers(owns):
    """Returns a line for each helper that has outlived its daemon."""
    found = []
    for directory in glob.glob("/proc/[0-9]*"):
        match = re.match(r"(\d+) \((.*)\) [^Z] (\d+)", read_file(f"{directory}/stat"))
        if match and match[2] in HELPERS:
            with contextlib.suppress(OSError):  # One of them is just exiting.
                if not os.path.samefile(f"{directory}/exe", f"/proc/{match[3]}/exe") and owns(int(match[1])):
                    found.append(f"the process {match[2]} ({match[1]}) has outlived its daemon")
    return found
