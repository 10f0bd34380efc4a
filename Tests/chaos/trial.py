"""One cluster's run: it starts, then goes through several rounds of faults, repair and checking."""
import collections
import time

import fault_injection
import services
from cluster import Cluster
from fencings import fencings
from violations import ViolationLog
from memory import Memory
from operators import Operator, broken_promises, tidy
from host_load import HostLoad

# How many seconds faults are injected for, and how many seconds the cluster may take to become healthy after the repair.
FAULT_SECONDS, RECOVERY = 45, 30
# Additional seconds per resource: after a total outage, each one is probed on every node, started and monitored.
RECOVERY_PER_RESOURCE = 0.03


class Trial:
    """`seed` determines everything except process scheduling."""

    def __init__(self, workspace, seed, count, is_verbose):
        self.seed = seed
        self.host_load = HostLoad(workspace.directory)
        self.violations = ViolationLog(self.host_load)
        self.cluster = Cluster(workspace, count, seed, is_verbose, self.violations)
        self.memory = Memory(list(self.cluster.machines.values()))
        self.operators = [Operator(number, self.cluster, seed) for number in (1, 2)]

    def begin(self):
        """Starts the cluster, and returns whether it became healthy."""
        return self.cluster.begin()

    def round(self, number, seconds, kinds):
        """Injects faults, repairs them, checks the guarantees, and returns the round's statistics."""
        began = time.monotonic()
        cluster = self.cluster
        for operator in self.operators:
            operator.work()
        faults = fault_injection.inject(
            cluster, fault_injection.generate(f"{self.seed}.{number}", cluster.names, seconds, kinds), seconds)
        for operator in self.operators:
            operator.rest()
        healed = time.monotonic()
        fault_injection.repair(cluster)
        if cluster.wait(RECOVERY, cluster.is_whole):
            if not cluster.wait(healed + RECOVERY - time.monotonic(), lambda: fault_injection.tidy(cluster)):
                self.violations.add(f"operator commands still fail {RECOVERY} s after all faults were repaired", is_timing=True)
            limit = RECOVERY + RECOVERY_PER_RESOURCE * len(services.SINGLE)
            if cluster.settle(max(1, healed + limit - time.monotonic()), "after all faults were repaired"):
                self._check_cibs()
        else:
            states = {name: (cluster.status(name) or {}).get("phase", "silent") for name in cluster.names}
            self.violations.add(f"the nodes did not form one partition within {RECOVERY} s: {states}", is_timing=True)
        recovery = time.monotonic() - healed
        all_fencings = self._check_fencings(began)
        self.check_agents(began)
        return self._statistics(faults, seconds, recovery, all_fencings)

    def _check_cibs(self):
        cluster = self.cluster
        for moment, text in broken_promises(self.operators, cluster.cib(cluster.names[0])):
            self.violations.add(text, moment)
        active = cluster.truth.active()
        for name in cluster.names:
            recorded = {service: nodes for service, nodes in cluster.recorded(name).items() if not service.startswith("fence-")}
            if recorded != active:
                wrong = [f"{service} on {sorted(recorded.get(service, []))}, not {sorted(active.get(service, []))}"
                         for service in sorted({*recorded, *active}) if recorded.get(service) != active.get(service)]
                self.violations.add(f"the status on {name} is wrong: {'; '.join(wrong)}")
        tidy(self.operators, cluster)

    def _check_fencings(self, since):
        found = fencings(self.cluster, self.host_load, since)
        for fencing in found:
            if not fencing.reason:
                self.violations.add(f"{fencing.by} fenced {fencing.target} unnecessarily", fencing.moment)
        return found

    def check_agents(self, since):
        for moment, text in self.cluster.truth.log(since):
            if text.startswith("VIOLATION "):
                self.violations.add(text.removeprefix("VIOLATION "), moment)

    def _statistics(self, faults, seconds, recovery, all_fencings):
        growth, age = self.memory.growth()
        return {
            "nodes": len(self.cluster.names), "seconds": seconds, "recovery": round(recovery, 1),
            "faults": collections.Counter(fault.kind.name for fault in faults),
            "fencings": len(all_fencings), "needless": sum(1 for fencing in all_fencings if not fencing.reason),
            "kept": self._take("kept"), "unsure": self._take("unsure"), "refused": self._take("refused"),
            "longest_wait": max(operator.longest_wait for operator in self.operators),
            "memory": self.memory.most(), "growth": growth, "growth_age": round(age)}

    def _take(self, counter):
        """Returns and resets one of the operators' counters."""
        total = sum(getattr(operator, counter) for operator in self.operators)
        for operator in self.operators:
            setattr(operator, counter, 0)
        return total
