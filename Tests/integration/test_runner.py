"""The test runner itself: it must not let a test that failed, hung or never ran count as passed."""
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from harness import BINARIES, REPOSITORY, final_check, run, write_file

PLUGINS = [word for name in ("scripts", "isolation", "selection") for word in ("-p", f"harness.pytest_{name}")]
FAILURES = {
    "failing.sh": ("echo 'failed: no quorum'; exit 1", "failed: no quorum"),
    "skipped.sh": ("echo 'skipped: no sbd'; exit 75", "CI must not skip a test. Skipped: no sbd"),
    "hanging.sh": ("# pytest: timeout=2\necho last words; sleep 600", "last words"),
    "test_skipped_module.py": ("import pytest\npytest.importorskip('nothing')", "CI must not skip a test"),
    "test_empty.py": ("def check(): pass", "contains no test"),
    "test_crashing.py": ("import os\ndef test():\n    print('last words', flush=True)\n    os._exit(0)", "last words"),
    "violating.sh": ("echo 'error: invariant' 'violated at A.swift:1: two owners' >/tmp/daemon.log", "A.swift:1: two owners"),
    "crashed.sh": ("echo 'lockstepd: thread \"manager\" crashed' 'with SIGILL' >/tmp/crash-daemon.txt", "crashed with SIGILL"),
    "test_leftover.py": ("import os, subprocess\ndef test():\n"
                         "    os.symlink('/bin/sleep', '/tmp/lockstep-sched')\n    subprocess.Popen(['/tmp/lockstep-sched', '600'])",
                         "has outlived its daemon"),
    "unknown.sh": (None, "there is no test"),
}


@pytest.mark.parametrize("name", FAILURES)
def test_run_fails_and_says_why(name):
    # The inner sandbox replaces /tmp, but not /mnt.
    run("mount", "-t", "tmpfs", "tmpfs", "/mnt")
    text, reason = FAILURES[name]
    path = f"/mnt/integration/{name}"
    if text:
        write_file(path, text)
    result = subprocess.run(
        [sys.executable, "-m", "pytest", *PLUGINS, "--rootdir", "/mnt", path], capture_output=True, text=True,
        env=os.environ | {"CI": "true", "PYTHONPATH": f"{REPOSITORY}/Tests", "LOCKSTEP_TEST_LOGS": "/mnt/logs"})
    assert result.returncode != 0
    assert reason in result.stdout + result.stderr


def test_scenario_that_is_wrong_once_fails_the_suite():
    for name in ("scenarios.sh", "library.sh"):
        write_file(f"/tmp/top/Tests/integration/{name}", Path(f"{REPOSITORY}/Tests/integration/{name}").read_text())
    os.symlink(f"{REPOSITORY}/Tests/harness", "/tmp/top/Tests/harness")
    write_file("/tmp/top/Tests/scenarios/run", "#!/bin/sh\n! mkdir /tmp/tried || { echo 'DIFFERS runs-twice'; exit 1; }\n")
    os.chmod("/tmp/top/Tests/scenarios/run", 0o755)
    assert subprocess.call(["bash", "/tmp/top/Tests/integration/scenarios.sh"]) == 1


@pytest.mark.parametrize("command", [
    pytest.param("Tests/scenarios/run attributes", id="scenario"),
    pytest.param("Tests/chaos/run --scenario fence-on-request", id="chaos"),
    pytest.param("Tests/stock_agents/run redis", id="stock-agents")])
def test_violated_invariant_fails_the_run(command):
    os.mkdir("/tmp/bin")
    for name in ("lockstep", "lockstepd"):
        shutil.copy(f"{BINARIES}/{name}", "/tmp/bin")
    # This daemon works as usual, but logs a violation in place of another message.
    daemon, old, new = Path("/tmp/bin/lockstepd"), b"this partition has quorum: ", b"invariant violated at A:1: "
    assert old in (program := daemon.read_bytes()) and len(old) == len(new)
    final_check.expect(new.decode())
    daemon.write_bytes(program.replace(old, new))
    result = subprocess.run(command.split(), cwd=REPOSITORY, env=os.environ | {"LOCKSTEP_BIN": "/tmp/bin"}, capture_output=True, text=True)
    output = result.stdout + result.stderr
    assert result.returncode == 1 and "The final check of the cluster has failed" in output and new.decode() in output, output
