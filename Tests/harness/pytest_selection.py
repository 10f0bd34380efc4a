"""A pytest plugin that decides which tests run and in what order, and makes sure that none is left out unnoticed."""
import itertools
import os

import pytest
from xdist.scheduler import LoadScheduling


def _named_files(config):
    return [(config.invocation_params.dir / argument.partition("::")[0]).resolve() for argument in config.args]


def pytest_configure(config):
    # With xdist, pytest would not say which name is wrong.
    for path in _named_files(config):
        if not path.exists():
            raise pytest.UsageError(f"there is no test {path}")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    def marked(*names):
        return [item for item in items if any(item.get_closest_marker(name) for name in names)]

    if not config.option.markexpr:
        unwanted = [item for item in marked("long", "recorded", "ansible") if item.path not in _named_files(config)]
        config.hook.pytest_deselected(items=unwanted)
        items[:] = [item for item in items if item not in unwanted]
    serial = marked("serial")
    slow = [item for item in marked("slow") if item not in serial]
    others = [item for item in items if item not in serial + slow]
    # A worker holds two tests at a time, and should not get two slow ones.
    items[:] = [*filter(None, itertools.chain(*itertools.zip_longest(slow, others))), *serial]


class OneAtATime(LoadScheduling):
    """Gives a worker only its current test and the next one. xdist's batches would leave some workers idle while others have minutes of work."""

    def _send_tests(self, node, num):
        super()._send_tests(node, min(num, max(0, 2 - len(self.node2pending[node]))))


def pytest_xdist_make_scheduler(config, log):
    return OneAtATime(config, log)


def _fail_if_skipped_in_ci(report):
    if report.skipped and os.environ.get("CI") and not hasattr(report, "wasxfail"):
        report.outcome, report.longrepr = "failed", f"CI must not skip a test. {report.longrepr[2]}"


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport():
    _fail_if_skipped_in_ci((yield).get_result())


@pytest.hookimpl(hookwrapper=True)
def pytest_make_collect_report(collector):
    report = (yield).get_result()
    _fail_if_skipped_in_ci(report)
    if report.passed and not report.result and isinstance(collector, pytest.Module):
        report.outcome, report.longrepr = "failed", "This file contains no test. The name of a test must begin with test_."


def pytest_report_teststatus(report):
    if report.when == "call" and report.passed and "flaky" in dict(report.user_properties):
        return "flaky", "f", ("FLAKY", {"yellow": True})


def pytest_terminal_summary(terminalreporter):
    for report in terminalreporter.stats.get("flaky", []):
        for reason in (value for name, value in report.user_properties if name == "flaky"):
            terminalreporter.line(f"FLAKY {report.nodeid} - {reason}", yellow=True)
