"""Simulated operators that change the CIB continuously and remember which changes were acknowledged."""
import random
import threading
import time
from dataclasses import dataclass

from changes import removing, removing_all, setting, values


@dataclass
class Promise:
    """An acknowledged change that must be durable: a property was set or removed."""
    is_there: bool
    node: str
    moment: float


class Operator(threading.Thread):
    """Sends a change to a random node a few times a second, between calls to `work` and `rest`."""

    def __init__(self, number, cluster, seed):
        super().__init__(daemon=True)
        self.number, self.cluster = number, cluster
        self.rng = random.Random(f"{seed}.operator{number}")
        self.may_work, self.is_resting = threading.Event(), threading.Event()
        self.count = 0
        # Keyed by property name. Each change uses its own property, so that a later change cannot hide its loss.
        self.promises = {}
        # Counts of changes acknowledged with quorum, acknowledged without quorum, and not acknowledged.
        self.kept = self.unsure = self.refused = 0
        self.longest_wait = 0.0
        self.start()

    def run(self):
        while True:
            if not self.may_work.is_set():
                self.is_resting.set()
                self.may_work.wait()
            time.sleep(self.rng.uniform(0.05, 0.4))
            node = self.rng.choice(self.cluster.names)
            there = [name for name, promise in self.promises.items() if promise.is_there]
            if there and self.rng.random() < 0.2:
                self._remove(self.rng.choice(there), node)
            else:
                self._set(node)

    def work(self):
        self.is_resting.clear()
        self.may_work.set()

    def rest(self):
        """Waits for the response to the last request."""
        self.may_work.clear()
        self.is_resting.wait(30)

    def _set(self, node):
        self.count += 1
        name = f"change-{self.number}-{self.count}"
        self._ask(node, name, True, setting(name, node))

    def _remove(self, name, node):
        # The property's state is unknown until the removal is acknowledged.
        del self.promises[name]
        self._ask(node, name, False, removing(name))

    def _ask(self, node, name, is_there, operation):
        began = time.monotonic()
        is_done, is_quorate = self.cluster.change(node, [operation])
        if not is_done:
            self.refused += 1
            return
        self.longest_wait = max(self.longest_wait, time.monotonic() - began)
        if is_quorate:
            self.kept += 1
            self.promises[name] = Promise(is_there, node, time.monotonic())
        else:
            self.unsure += 1


def broken_promises(operators, document):
    """Yields (time, description) for each acknowledged change that is missing from the CIB. The operators must be resting."""
    there = values(document)
    for operator in operators:
        for name, promise in operator.promises.items():
            if promise.is_there != (name in there):
                change = "set" if promise.is_there else "removed"
                yield promise.moment, f"lost: {name} was {change}, acknowledged by {promise.node} with quorum"


def tidy(operators, cluster):
    """Removes the operators' properties, so that the CIB does not grow from round to round."""
    for operator in operators:
        operator.promises.clear()
    cluster.change(cluster.names[0], [removing_all()])
