"""One cluster: it starts, lives with faults, is healed, and is judged; a few times over."""
import collections
import time

import adversity
from cluster import Cluster
from fencings import fencings
from judge import Judge
from memory import Memory
from operators import Operator, broken_promises, tidy
from story import Story
from strain import Strain

# How long faults happen before everything is healed, and how long a healed cluster may take until all is well.
ADVERSITY, RECOVERY = 45, 30


class Trial:
    """`seed` decides everything but the moments at which processes run."""

    def __init__(self, place, seed, count, is_loud):
        self.seed = seed
        self.strain = Strain(place.folder)
        self.judge = Judge(self.strain)
        self.cluster = Cluster(place, count, seed, lambda outside: Story(place.folder, outside, is_loud), self.judge)
        self.memory = Memory(list(self.cluster.machines.values()))
        self.operators = [Operator(number, self.cluster, seed) for number in (1, 2)]

    def begin(self):
        """Whether there is a healthy cluster to begin with."""
        return self.cluster.begin()

    def round(self, number, seconds, kinds):
        """Faults, healing, judgement: the figures of all three."""
        began = time.monotonic()
        cluster = self.cluster
        for operator in self.operators:
            operator.work()
        faults = adversity.strike(
            cluster, adversity.draw(f"{self.seed}.{number}", cluster.names, seconds, kinds), seconds)
        for operator in self.operators:
            operator.rest()
        healed = time.monotonic()
        adversity.mend(cluster)
        if cluster.wait(RECOVERY, cluster.is_whole):
            if not cluster.wait(healed + RECOVERY - time.monotonic(), lambda: adversity.tidy(cluster)):
                self.judge.violated(f"an operator's commands are not taken {RECOVERY} s after everything was mended", is_timing=True)
            if cluster.settle(max(1, healed + RECOVERY - time.monotonic()), "after everything was mended"):
                self._judge_documents()
        else:
            states = {name: (cluster.status(name) or {}).get("phase", "silent") for name in cluster.names}
            self.judge.violated(f"the nodes do not find together in {RECOVERY} s: {states}", is_timing=True)
        recovery = time.monotonic() - healed
        all_fencings = self._judge_fencings(began)
        self.judge_agents(began)
        return self._figures(faults, seconds, recovery, all_fencings)

    def _judge_documents(self):
        cluster = self.cluster
        for moment, text in broken_promises(self.operators, cluster.document(cluster.names[0])):
            self.judge.violated(text, moment)
        active = cluster.outside.active()
        for name in cluster.names:
            recorded = {service: nodes for service, nodes in cluster.recorded(name).items() if not service.startswith("fence-")}
            if recorded != active:
                wrong = [f"{service} on {sorted(recorded.get(service, []))}, not {sorted(active.get(service, []))}"
                         for service in sorted({*recorded, *active}) if recorded.get(service) != active.get(service)]
                self.judge.violated(f"the status on {name} is wrong: {'; '.join(wrong)}")
        tidy(self.operators, cluster)

    def _judge_fencings(self, since):
        found = fencings(self.cluster, self.strain, since)
        for fencing in found:
            if not fencing.reason:
                self.judge.violated(f"{fencing.by} fenced {fencing.target} without need", fencing.moment)
        return found

    def judge_agents(self, since):
        for moment, text in self.cluster.outside.log(since):
            if text.startswith("VIOLATION "):
                self.judge.violated(text.removeprefix("VIOLATION "), moment)

    def _figures(self, faults, seconds, recovery, all_fencings):
        growth, age = self.memory.growth()
        return {
            "nodes": len(self.cluster.names), "seconds": seconds, "recovery": round(recovery, 1),
            "faults": collections.Counter(fault.kind.name for fault in faults),
            "fencings": len(all_fencings), "needless": sum(1 for fencing in all_fencings if not fencing.reason),
            "kept": self._take("kept"), "unsure": self._take("unsure"), "refused": self._take("refused"),
            "longest_wait": max(operator.longest_wait for operator in self.operators),
            "memory": self.memory.most(), "growth": growth, "growth_age": round(age)}

    def _take(self, counter):
        """What the operators counted since the last round."""
        total = sum(getattr(operator, counter) for operator in self.operators)
        for operator in self.operators:
            setattr(operator, counter, 0)
        return total
