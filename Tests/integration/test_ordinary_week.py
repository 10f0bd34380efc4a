"""A short form of Tests/week/run; see docs/development/testing.md. SEED=N chooses other events."""
import os
import subprocess

import pytest

from harness import REPOSITORY, SKIPPED, freeze_guard


def run_week(*arguments):
    result = subprocess.run([f"{REPOSITORY}/Tests/week/run", *arguments], capture_output=True, text=True, check=False, **freeze_guard.for_child())
    print(result.stdout, result.stderr)
    if result.returncode == SKIPPED:
        pytest.skip(result.stdout)
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.slow
def test_services_survive_one_routine_event_of_each_kind():
    # This seed reinstalls only the smallest package.
    run_week("--seed", os.environ.get("SEED", "11"), "--events", "18", "--rest", "0.5",
             "--services", "nginx-ocf,haproxy-unit,mariadb-ocf,postgresql-unit,shop,wiki")


@pytest.mark.long
def test_checks_notice_each_kind_of_harm():
    run_week("--self-test")
