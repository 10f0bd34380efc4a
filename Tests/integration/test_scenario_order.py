"""The scenarios list the calls of agents in an order that does not depend on timing, and still shows a call that comes too early."""
import itertools

import pytest

from harness import REPOSITORY

pytestmark = pytest.mark.offline

FAILED_FENCING = ("fencing reboot 0 n2 by A", 1)
FENCING = ("fencing reboot 0 n2 by A", 0)
START_A, START_B = ("a start 0", 0), ("b start 0", 0)
MONITOR_A, MONITOR_B = ("a monitor 1s", 0), ("b monitor 1s", 0)


@pytest.fixture
def listed(monkeypatch, scratch):
    """Returns the result lines for calls that run on n1, one after the other."""
    monkeypatch.syspath_prepend(f"{REPOSITORY}/Tests/scenarios")
    from agent_log import AgentLog
    from dependencies import Dependencies

    def lines(*calls):
        path = scratch / "calls"
        path.write_text("".join(f"begin n1.{pid} n1 {call}\nend n1.{pid} {status}\n" for pid, (call, status) in enumerate(calls)))
        log = AgentLog(path)
        log.read()
        return log.take(Dependencies())
    return lines


def test_time_of_fencing_that_fails_does_not_order_other_calls(listed):
    expected = ["- n1 reboot fencing n2 by A: 1", "- n1 start a", "- n1 start b", "- n1 monitor 1s a", "- n1 monitor 1s b"]
    for calls in set(itertools.permutations([FAILED_FENCING, FAILED_FENCING, START_A, START_B, MONITOR_A, MONITOR_B])):
        if calls.index(START_A) < calls.index(MONITOR_A) and calls.index(START_B) < calls.index(MONITOR_B):
            assert listed(*calls) == expected, calls


def test_retry_of_fencing_does_not_order_unrelated_failures(listed):
    one, other = ("a start 0", 1), ("b start 0", 1)
    assert listed(FAILED_FENCING, other, FAILED_FENCING, one) == listed(FAILED_FENCING, one, other)


def test_start_before_the_fencing_that_succeeds_shows(listed):
    assert listed(FAILED_FENCING, START_A, FENCING) != listed(FAILED_FENCING, FENCING, START_A)
