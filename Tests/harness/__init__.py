"""The one harness for real clusters. Integration tests, scenarios, chaos and benchmarks all build their nodes with it.

docs/development/testing.md describes the modules. Shell tests use the harness through `clusterctl`.
"""
import os
import shutil
import subprocess
import sys
import time

HARNESS = os.path.dirname(os.path.abspath(__file__))
REPOSITORY = os.path.dirname(os.path.dirname(HARNESS))
# The directory that contains the lockstepd and lockstep under test.
BINARIES = os.path.abspath(os.environ.get("LOCKSTEP_BIN") or f"{REPOSITORY}/.build/release")
# The exit status of a test that could not run on this host.
SKIPPED = 75


def run(*words, check=True, **options):
    """Runs a command on the host and discards its output. With check=False, a failure is silently ignored."""
    subprocess.run(words, check=check, text=True, stdout=subprocess.DEVNULL, stderr=None if check else subprocess.DEVNULL, **options)


def write_file(path, text, mode="w"):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, mode, encoding="utf-8") as file:
        file.write(text)


def read_file(path):
    """Returns the file's text, or an empty string if it cannot be read, as happens in /proc when a process exits."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def wait_until(seconds, condition, interval=0.05, longest_interval=0):
    """Polls the condition, and returns whether it became true before the timeout.

    The interval grows to an eighth of the time waited so far, up to `longest_interval`.
    """
    begin = time.monotonic()
    while not condition():
        if (waited := time.monotonic() - begin) > seconds:
            return False
        time.sleep(max(interval, min(waited / 8, longest_interval)))
    return True


def skip(reason, status=SKIPPED):
    print(f"skipped: {reason}")
    sys.exit(status)


def require(*needed, status=SKIPPED):
    """Skips the run unless it has root privileges and the given programs or files exist."""
    if os.geteuid() != 0:
        skip("network namespaces require root", status)
    for name in ("ip", "nsenter", *needed):
        if not shutil.which(name) and not os.path.exists(name):
            skip(f"{name} was not found", status)
