"""Draws faults from a seed and lets them happen, several at a time; then mends everything."""
import random
import threading
import time
import traceback
import xml.etree.ElementTree as ElementTree

import services
from faults import KINDS
from faults.kind import Fault


def kinds(words):
    """The kinds that a list of names means, with `harmless` for all that must not cost a node; all of them without names."""
    unknown = [word for word in words if word != "harmless" and word not in KINDS]
    if unknown:
        raise ValueError(f"no fault is named {', '.join(unknown)}; there are harmless (all marked with *) and "
                         + ", ".join(f"{name}{'*' if kind.is_harmless else ''}" for name, kind in sorted(KINDS.items())))
    return [kind for name, kind in KINDS.items() if not words or name in words or "harmless" in words and kind.is_harmless]


def draw(seed, names, seconds, chosen):
    """The faults of so many seconds, in their order; the same for the same seed."""
    dice = random.Random(f"{seed}.faults")
    healing = threading.Event()
    pause = dice.choice([1.5, 3, 5])
    moment, faults = 0.0, []
    while moment < seconds:
        kind = dice.choices(chosen, [kind.weight for kind in chosen])[0]
        faults.append(Fault(moment, kind, dice.choice(names), random.Random(dice.random()), healing))
        moment += dice.expovariate(1 / pause)
    return faults


def strike(cluster, faults, seconds):
    """Lets them happen for so many seconds, then has all of them mend what they broke; returns those that came to pass."""
    began, threads, done = time.monotonic(), [], []

    def happen(fault, occupied):
        try:
            fault.kind.strike(fault, cluster)
        except Exception:  # A fault of the harness must not pass for a good cluster.
            cluster.judge.violated(f"the harness failed at {fault.kind.name}: {traceback.format_exc()}")
        finally:
            if occupied:
                occupied.release()

    for fault in faults:
        time.sleep(max(0, began + fault.moment - time.monotonic()))
        occupied = cluster.machines[fault.node].occupied if fault.kind.needs_machine else None
        if occupied and not occupied.acquire(blocking=False):
            continue
        done.append(fault)
        threads.append(threading.Thread(target=happen, args=(fault, occupied), daemon=True))
        threads[-1].start()
    time.sleep(max(0, began + seconds - time.monotonic()))
    cluster.story.note("harness", "everything is mended now")
    for fault in faults:
        fault.healing.set()
    for thread in threads:
        thread.join(60)
    return done


def mend(cluster):
    """Brings every machine back, whatever state it was left in."""
    cluster.outside.unset_all()
    for machine in cluster.machines.values():
        machine.set_clock(0)
        with machine.lock:
            if machine.back_at is not None:
                machine.back_at = min(machine.back_at, time.monotonic() + 0.3)
        machine.pause(False)


def tidy(cluster):
    """What an operator does after a bad day: everything may run everywhere again, and old failures are forgotten.

    Whether all of it was taken. The node may have only just started, or be fenced meanwhile for a stop that failed while no device worked.
    """
    node = cluster.names[0]
    status, text = cluster.ask(node, "GET", "/v1/cib")
    if status != 200:
        return False
    document = ElementTree.fromstring(text)
    commands = []
    for member in document.iter("node"):
        if any(value.get("name") == "standby" for value in member.iter("nvpair")):
            commands.append(("node", "online", member.get("uname")))
    for constraint in document.iter("rsc_location"):
        if constraint.get("id", "").startswith("cli-"):
            commands.append(("resource", "clear", constraint.get("rsc")))
    for service in services.ALONE:
        if any(value.get("name") == "target-role" for value in document.iterfind(f".//primitive[@id='{service}']//nvpair")):
            commands.append(("resource", "start", service))
    if any(cluster.operate(node, *command)[0] != 0 for command in commands):
        return False
    return 200 <= cluster.ask(node, "POST", "/v1/resources/cleanup")[0] < 300
