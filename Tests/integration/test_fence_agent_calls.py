"""Fence agents get the same input and environment as under Pacemaker; see Tests/peers/fence-agent-calls."""
import subprocess

import pytest

from harness import REPOSITORY, SKIPPED, freeze_guard


def compare(*arguments):
    result = subprocess.run([f"{REPOSITORY}/Tests/peers/fence-agent-calls", *arguments], capture_output=True, text=True, check=False,
                            **freeze_guard.for_child())
    if result.returncode == SKIPPED:
        pytest.skip(result.stdout)
    assert result.returncode == 0, result.stdout + result.stderr


def test_common_fence_agents_are_called_as_under_pacemaker():
    compare("fence_ipmilan", "fence_kdump", "fence_sbd", "fence_scsi", "own-nodename", "own-port", "action-off", "host-argument-nodename",
            "two-outlets", "fencer-parameters", "empty-values")


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_every_debian_fence_agent_is_called_as_under_pacemaker():
    compare()
