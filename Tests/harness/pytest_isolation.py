"""A pytest plugin that runs each test, including its fixtures, in a sandbox of its own, so that tests can run at the same time.

A test's /tmp is below `item.log_directory`, which is kept if the test fails or is flaky. What a test leaves running ends with the sandbox.
"""
import contextlib
import fcntl
import json
import os
import re
import shutil
import signal
import tempfile
import time
from pathlib import Path

import pytest
import pytest_timeout
from _pytest.runner import runtestprotocol  # pytest has no public way to run a test without reporting it.

from harness import REPOSITORY, read_file
from harness.sandbox import run_in_sandbox

# Other users cannot write to root's directory.
LOGS = Path(os.environ.get("LOCKSTEP_TEST_LOGS") or (
    f"{REPOSITORY}/.build/test-logs" if os.geteuid() == 0 else f"{tempfile.gettempdir()}/lockstep-test-logs-{os.geteuid()}"))
# The seconds that a test gets after its timeout to report where it was, and to save its logs.
GRACE_PERIOD = 60


def pytest_configure(config):
    if "LOCKSTEP_SHARED_OUTPUT" not in os.environ:  # The workers inherit it. See the script shared-output.
        LOGS.mkdir(parents=True, exist_ok=True)
        shared = os.environ["LOCKSTEP_SHARED_OUTPUT"] = tempfile.mkdtemp(prefix=".shared.", dir=LOGS)
        config.add_cleanup(lambda: shutil.rmtree(shared, ignore_errors=True))
    # End as on Ctrl-C, so that the sandboxes' cgroups are removed. An xdist worker sometimes runs in a thread that cannot set handlers.
    with contextlib.suppress(ValueError):
        signal.signal(signal.SIGTERM, signal.default_int_handler)


@pytest.hookimpl(tryfirst=True)
def pytest_timeout_set_timer(item, settings):
    """Leaves the timer to the sandbox, where a timeout can show what the test was doing."""
    item.timeout_settings = settings
    return os.geteuid() == 0 or None


@pytest.hookimpl(hookwrapper=True, tryfirst=True, specname="pytest_runtest_protocol")
def pytest_wait_for_lane(item):
    """Lets a serial test run alone. This wraps the timeout, so waiting does not count towards it."""
    LOGS.mkdir(parents=True, exist_ok=True)
    with open(LOGS / ".lane", "w") as lane:
        fcntl.flock(lane, fcntl.LOCK_EX if item.get_closest_marker("serial") else fcntl.LOCK_SH)
        yield


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item):
    item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
    name = item.name if item.name == item.path.stem else f"{item.path.stem}.{item.name}"
    item.log_directory = LOGS / re.sub(r"[^\w.-]+", "-", name).strip("-")
    shutil.rmtree(item.log_directory, ignore_errors=True)
    item.log_directory.mkdir()
    reports = _run_isolated(item) if os.geteuid() == 0 else runtestprotocol(item, log=False)
    for report in reports:
        if report.failed:
            if lines := read_file(item.log_directory / "output.log").splitlines():
                report.sections.append(("output", "\n".join(lines[-200:])))
            report.sections.append(("logs", f"The test's files are in {item.log_directory}"))
        item.ihook.pytest_runtest_logreport(report=report)
    if not any(report.failed or "flaky" in dict(report.user_properties) for report in reports):
        shutil.rmtree(item.log_directory, ignore_errors=True)
    item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)
    return True


def pytest_runtest_setup(item):
    if os.geteuid() != 0 and not item.get_closest_marker("offline"):
        pytest.skip("network namespaces require root")


def _run_isolated(item):
    """Returns the test's reports, or that of a failure if its process died or had to be killed."""
    config, file, begin = item.config, item.log_directory / "reports.json", time.monotonic()
    timeout = getattr(item, "timeout_settings", None)

    def work():
        if timeout:
            pytest_timeout.pytest_timeout_set_timer(item, timeout)
        reports = runtestprotocol(item, log=False)
        file.write_text(json.dumps([config.hook.pytest_report_to_serializable(config=config, report=report) for report in reports]))

    cpu_seconds = []
    status = run_in_sandbox(work, allows_reboot=True, tmp=item.log_directory / "tmp", limit=timeout and timeout.timeout + GRACE_PERIOD,
                            report_cpu=cpu_seconds.append)
    # Otherwise, what the sandbox has printed would be reported for the next test.
    output = "".join(config.pluginmanager.get_plugin("capturemanager").read_global_capture())
    if file.exists():
        reports = [_restore(config, report) for report in json.loads(file.read_text())]
        reports[-1].user_properties += [("cpu_seconds", round(seconds, 1)) for seconds in cpu_seconds]
        if status != 0:
            report = next((report for report in reports if report.when == "call"), reports[0])
            if report.failed:
                report.sections.append(("final check", output))
            else:
                report.outcome, report.longrepr = "failed", output or f"The test's sandbox exited with status {status}."
        return reports
    problem = f"The test's process exited with status {status}.\n{output}"
    return [pytest.TestReport(item.nodeid, item.location, {}, outcome, text, when, duration=duration)
            for when, outcome, text, duration in (("call", "failed", problem, time.monotonic() - begin), ("teardown", "passed", None, 0))]


def _restore(config, data):
    report = config.hook.pytest_report_from_serializable(config=config, data=data)
    # pytest insists on tuples, which JSON turns into lists.
    report.location = tuple(report.location)
    if isinstance(report.longrepr, list):
        report.longrepr = tuple(report.longrepr)
    return report
