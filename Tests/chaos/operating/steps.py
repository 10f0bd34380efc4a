"""The registries of commands and faults, and the plan that a seed makes of them."""
import random
import re
import threading
import time
from dataclasses import dataclass

from operating import processes

COMMANDS, FAULTS = {}, {}
# Steps begin during the first seconds of a round. In the rest, their effects wear off one by one, and the cluster has time to react.
BUSY_SECONDS, ROUND_SECONDS = 12, 27
# How many seconds a fault, or the effect of a command, may last. They range from less than any timeout to longer than any recovery.
DURATIONS = (0.5, 2, 5, 8, 12, 30)
# The fewest and most kinds that a round draws, and the fewest and most steps that it makes of them.
COMMAND_KINDS, COMMAND_STEPS, FAULT_KINDS, FAULT_STEPS = (3, 8), (4, 12), (1, 2), (0, 3)
# Every this many seconds, a further command sets a note, so that every round has changes to lose.
NOTE_INTERVAL = 4
# A round ends early after this many seconds in which no node has had quorum, because little can go wrong in such a cluster.
STANDSTILL = 10
# Relative frequencies. What changes which daemons run, which nodes are members, or what the cluster manages is frequent,
# as are options and locks.
RARE, USUAL, FREQUENT = 1, 3, 18


@dataclass
class Kind:
    """`fencing` lists the kinds of fencing to which it applies, or is None for all."""
    name: str
    weight: int
    fencing: tuple | None
    act: object


def _registrar(registry):
    def decorator(name, weight=USUAL, fencing=None):
        def register(act):
            assert name not in registry, f"{name} is registered twice"
            registry[name] = Kind(name, weight, fencing, act)
            return act
        return register
    return decorator


# These register a function that takes a `Step`. A command's name is the one in the command table.
command, fault = _registrar(COMMANDS), _registrar(FAULTS)


class Step:
    """One command or fault. All its randomness comes from `rng`, so what other steps do cannot change it.

    `host` is where a command is typed, and `target` is the host that it names. They may be the same.
    """

    def __init__(self, installation, seed, ending=None):
        self.installation, self.rng, self._ending = installation, random.Random(seed), ending or threading.Event()
        self._names = {"RESOURCE": self.rng.choice(processes.RESOURCES), "PRIMITIVE": self.rng.choice(processes.SINGLE)}
        other = next(host for host in self.choose_host() if host is not self.host)
        self.target = other if self.rng.random() < 0.7 else self.host
        self._names["ANYWHERE"] = (installation.remote if self.rng.random() < 0.4 and installation.remote else self.target).name

    def choose_host(self):
        """Sets `host`, and returns all hosts in random order. Nobody can type on a host that is off, and nobody would on one that was removed."""
        installation = self.installation
        hosts, wants_daemon = self.rng.sample(installation.hosts, len(installation.hosts)), self.rng.random() < 0.9
        self.host = min(hosts, key=lambda host: (host in installation.removed, not host.pid, wants_daemon and not installation.has_daemon(host)))
        return hosts

    def fill(self, template):
        """Replaces NODE, RESOURCE and PRIMITIVE with this step's names, and each {ONE|OTHER} with one of its alternatives.

        ANYWHERE is like NODE, but may be the remote node.
        """
        text = re.sub(r"\{(.*?)\}", lambda match: self.rng.choice(match[1].split("|")), template)
        for word, name in (self._names | {"NODE": self.target.name}).items():
            text = text.replace(word, name)
        return " ".join(text.split())

    def type(self, template, **options):
        return self.installation.type(self.host, self.fill(template), **options)

    def wait(self, seconds=None):
        """Waits, but not beyond the end of the round. Returns whether the round has ended."""
        return self._ending.wait(seconds)

    def note(self, text):
        self.installation.timeline.note("fault", text)


def plan(seed, fencing):
    """Returns a round's steps as (second, kind). Steps do not wait for each other, as if there were several operators.

    Each round uses only a few kinds. They then meet each other more often than in an even mix, and hide each other less (swarm testing).
    """
    rng = random.Random(f"{seed}.{fencing}")

    def draw(registry, kind_range, step_range):
        kinds = [kind for _, kind in sorted(registry.items()) if fencing in (kind.fencing or [fencing])]
        kinds = rng.choices(kinds, [kind.weight for kind in kinds], k=rng.randint(*kind_range))
        return [(rng.uniform(0, BUSY_SECONDS), kinds[number % len(kinds)]) for number in range(rng.randint(*step_range))]

    notes = [(second, COMMANDS["crm_attribute"]) for second in range(0, ROUND_SECONDS, NOTE_INTERVAL)]
    return sorted(draw(COMMANDS, COMMAND_KINDS, COMMAND_STEPS) + draw(FAULTS, FAULT_KINDS, FAULT_STEPS) + notes, key=lambda step: step[0])


def perform(installation, seed, guarded):
    """Runs a round until its time is up or a check has failed, ends the faults, and returns the kinds that it has run.

    `guarded` calls a function, and records its exceptions.
    """
    began, ending, threads, kinds = time.monotonic(), threading.Event(), [], []
    for number, (second, kind) in enumerate([*plan(seed, installation.fencing), (ROUND_SECONDS, None)]):
        time.sleep(max(0, began + second - time.monotonic()))
        if installation.has_failed() or not kind or time.monotonic() > max(began, installation.last_quorum) + STANDSTILL:
            break
        kinds.append(kind)
        threads.append(threading.Thread(target=guarded, args=(kind.act, Step(installation, f"{seed}.{number}", ending)), daemon=True))
        threads[-1].start()
    ending.set()
    for thread in threads if not installation.has_failed() else []:
        thread.join()
    return kinds
