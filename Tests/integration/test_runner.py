"""The test runner itself: it must not let a test that failed, hung or never ran count as passed."""
import os
import subprocess
import sys

import pytest

from harness import REPOSITORY, run, write_file

PLUGINS = [word for name in ("scripts", "isolation", "selection") for word in ("-p", f"harness.pytest_{name}")]
FAILURES = {
    "failing.sh": ("echo 'failed: no quorum'; exit 1", "failed: no quorum"),
    "skipped.sh": ("echo 'skipped: no sbd'; exit 75", "CI must not skip a test. Skipped: no sbd"),
    "hanging.sh": ("# pytest: timeout=2\necho last words; sleep 600", "last words"),
    "test_skipped_module.py": ("import pytest\npytest.importorskip('nothing')", "CI must not skip a test"),
    "test_empty.py": ("def check(): pass", "contains no test"),
    "test_crashing.py": ("import os\ndef test():\n    print('last words', flush=True)\n    os._exit(0)", "last words"),
    "violating.sh": ("echo 'error: invariant' 'violated at A.swift:1: two owners' >/tmp/daemon.log", "A.swift:1: two owners"),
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
