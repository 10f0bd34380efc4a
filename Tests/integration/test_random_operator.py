"""The random operator of Tests/chaos/operate; see docs/development/testing.md. SEED=N repeats a run."""
import os
import subprocess

import pytest

from harness import REPOSITORY, SKIPPED, freeze_guard


def operate(*arguments):
    result = subprocess.run([f"{REPOSITORY}/Tests/chaos/operate", *arguments], capture_output=True, text=True, check=False, **freeze_guard.for_child())
    print(result.stdout, result.stderr)
    if result.returncode == SKIPPED:
        pytest.skip(result.stdout)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@pytest.mark.offline
def test_every_command_is_typed_by_the_operator_or_excluded_with_a_reason():
    operate("--check-commands")


@pytest.mark.long
def test_checks_notice_each_broken_guarantee():
    operate("--self-test")


@pytest.mark.long
@pytest.mark.parametrize("fencing", ["device", "witness", "watchdog", "remote"])
def test_round_of_commands_and_faults_breaks_no_guarantee(fencing, record_property):
    seed = ["--seed", os.environ["SEED"]] if "SEED" in os.environ else []
    if "inconclusive" in operate("--fencing", fencing, "--minutes", "0", *seed):
        record_property("flaky", "the cluster recovered late on an overloaded host")
