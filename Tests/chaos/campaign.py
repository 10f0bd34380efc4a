"""Clusters one after the other, each apart from the machine and from the others, and what is known of them afterwards."""
import json
import os
import shutil
import subprocess
import time

import figures
from apart import run_apart
from place import Place, lockstep_programs
from report import report
from trial import ADVERSITY, Trial

# How many rounds a cluster lives, and the shortest that is worth its start.
ROUNDS, SHORTEST = 3, 20
# What healing and judging need besides, in seconds.
JUDGEMENT = 12


class Campaign:
    """`rounds` are the figures of all rounds so far; `is_wrong` says whether anything was broken that nothing excuses."""

    def __init__(self, folder, group, is_loud, keeps_all):
        self.folder, self.group, self.is_loud, self.keeps_all = folder, group, is_loud, keeps_all
        self.rounds = []
        self.is_wrong = False

    def rage(self, seed, count, kinds, end):
        """A cluster with random faults, until `end` at most."""
        def live(place):
            trial = Trial(place, seed, count, is_loud=self.is_loud)
            if trial.begin():
                for number in range(1, ROUNDS + 1):
                    seconds = min(ADVERSITY, end - time.monotonic() - JUDGEMENT)
                    if number > 1 and seconds < SHORTEST or trial.judge.violations:
                        break
                    result = trial.round(number, max(seconds, SHORTEST), kinds)
                    print(f"  {figures.line(result)}", flush=True)
                    with open(f"{place.folder}/rounds", "a", encoding="utf-8") as rounds:
                        rounds.write(json.dumps(result) + "\n")
            return report(trial, f"make chaos SEED={seed} NODES={count}")

        return self._live(f"seed-{seed}", live)

    def play(self, scenario, count, seed):
        """A cluster on which an exact story happens; whether it went right."""
        def live(place):
            trial = Trial(place, seed, count, is_loud=self.is_loud)
            if trial.begin():
                scenario.play(trial)
            return report(trial, f"Tests/chaos/run --scenario {scenario.name} --nodes {count}")

        return self._live(f"{scenario.name}-{seed}", live)

    def _live(self, name, live):
        place = Place(
            folder=f"{self.folder}/{name}", disks=f"{self.folder}/{name}/disks", group=self.group.path,
            programs=f"{self.folder}/programs", lockstep=lockstep_programs())
        os.makedirs(place.disks)

        def begin():
            # The nodes' disks lie in memory, so that a test wears no real one out.
            subprocess.run(["mount", "-t", "tmpfs", "tmpfs", place.disks], check=True)
            return live(place)

        is_right = False
        try:
            is_right = run_apart(begin) == 0
        finally:
            if os.path.exists(f"{place.folder}/rounds"):
                with open(f"{place.folder}/rounds", encoding="utf-8") as rounds:
                    self.rounds += map(json.loads, rounds)
            self.group.empty()
            # What is in doubt is not wrong, but somebody has to look at it.
            if is_right and not self.keeps_all and not os.path.exists(f"{place.folder}/violations"):
                shutil.rmtree(place.folder, ignore_errors=True)
        self.is_wrong |= not is_right
        return is_right
