"""Runs clusters one after another, each in its own sandbox, and collects their results."""
import json
import os
import shutil
import time

import summary
from harness import final_check
from harness.cgroup import ControlGroup
from harness.sandbox import run_in_sandbox
from report import FAILED, FLAKY, PASSED, report
from trial import FAULT_SECONDS, Trial
from workspace import Workspace

# The number of rounds per cluster, and the shortest round that is worth starting, in seconds.
ROUNDS, SHORTEST = 3, 20
# The time reserved for recovery and checking after each round, in seconds.
CHECK_SECONDS = 12


class Campaign:
    """`rounds` has the statistics of all rounds so far. `is_wrong` and `is_flaky` are set once any cluster has failed or been flaky."""

    def __init__(self, directory, group, is_verbose, keeps_all):
        self.directory, self.group, self.is_verbose, self.keeps_all = directory, group, is_verbose, keeps_all
        self.rounds = []
        self.is_wrong = self.is_flaky = False

    def run_random(self, seed, count, kinds, end):
        """Runs a cluster with random faults, until the time `end` at the latest."""
        def live(workspace):
            trial = Trial(workspace, seed, count, is_verbose=self.is_verbose)
            if trial.begin():
                for number in range(1, ROUNDS + 1):
                    seconds = min(FAULT_SECONDS, end - time.monotonic() - CHECK_SECONDS)
                    if number > 1 and seconds < SHORTEST or trial.violations.entries:
                        break
                    result = trial.round(number, max(seconds, SHORTEST), kinds)
                    print(f"  {summary.of_round(result)}", flush=True)
                    with open(f"{workspace.directory}/rounds", "a", encoding="utf-8") as rounds:
                        rounds.write(json.dumps(result) + "\n")
            return report(trial, f"make chaos SEED={seed} NODES={count}")

        return self._live(f"seed-{seed}", live)

    def play(self, scenario, count, seed):
        """Runs a scripted scenario on a new cluster, and returns PASSED, FLAKY or a failure status."""
        def live(workspace):
            trial = Trial(workspace, seed, count, is_verbose=self.is_verbose)
            if trial.begin():
                scenario.play(trial)
            return report(trial, f"Tests/chaos/run --scenario {scenario.name} --nodes {count}")

        return self._live(f"{scenario.name}-{seed}", live)

    def _live(self, name, live):
        workspace = Workspace(
            directory=f"{self.directory}/{name}", disks=f"{self.directory}/{name}/disks", group=self.group.path,
            programs=f"{self.directory}/programs")
        os.makedirs(workspace.disks)
        status = FAILED
        try:
            # The nodes' disks are kept in memory, so that the test does not wear out a real one.
            status = run_in_sandbox(lambda: live(workspace), tmpfs=workspace.disks, logs=workspace.directory)
            if status == final_check.FAILED:
                print(f"Logs are in {workspace.directory}.", flush=True)
        finally:
            if os.path.exists(f"{workspace.directory}/rounds"):
                with open(f"{workspace.directory}/rounds", encoding="utf-8") as rounds:
                    self.rounds += map(json.loads, rounds)
            for name in next(os.walk(self.group.path))[1]:
                ControlGroup(f"{self.group.path}/{name}").remove()
            if status == PASSED and not self.keeps_all:
                shutil.rmtree(workspace.directory, ignore_errors=True)
        self.is_flaky |= status == FLAKY
        self.is_wrong |= status not in (PASSED, FLAKY)
        return status
