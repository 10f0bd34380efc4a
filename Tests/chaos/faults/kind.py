"""The registry of fault kinds, and a single generated fault."""
import random
import threading
from dataclasses import dataclass, field

KINDS = {}


@dataclass
class Kind:
    """`weight` is the relative frequency. A fault that `is_harmless` must not cause any node to be fenced."""
    name: str
    weight: float
    is_harmless: bool
    needs_machine: bool
    inject: object


def kind(name, weight=1.0, is_harmless=False, needs_machine=True):
    """Registers a function as a kind of fault. Faults with `needs_machine` never overlap on the same node."""
    def register(inject):
        KINDS[name] = Kind(name, weight, is_harmless, needs_machine, inject)
        return inject
    return register


@dataclass
class Fault:
    """All randomness comes from `rng`, so a seed reproduces the same faults."""
    moment: float
    kind: Kind
    node: str
    rng: random.Random
    # Set when all faults are to be repaired. A fault that is waiting then ends early.
    repairing: threading.Event = field(default_factory=threading.Event)

    def wait(self, seconds):
        self.repairing.wait(seconds)

    def others(self, cluster):
        """Returns the other nodes in random order."""
        others = [name for name in cluster.names if name != self.node]
        self.rng.shuffle(others)
        return others

    def note(self, cluster, text):
        cluster.timeline.note("fault", f"{self.kind.name}: {text}")
