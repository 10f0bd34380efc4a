"""Generates faults from a seed, injects several at a time, and then repairs everything."""
import random
import threading
import time
import traceback
import xml.etree.ElementTree as ElementTree

import services
from faults import KINDS
from faults.kind import Fault


def kinds(words):
    """Returns the named kinds of fault, or all kinds. The name `harmless` selects those that must not cause fencing."""
    unknown = [word for word in words if word != "harmless" and word not in KINDS]
    if unknown:
        raise ValueError(f"unknown fault {', '.join(unknown)}; choose from harmless (all those marked *), "
                         + ", ".join(f"{name}{'*' if kind.is_harmless else ''}" for name, kind in sorted(KINDS.items())))
    return [kind for name, kind in KINDS.items() if not words or name in words or "harmless" in words and kind.is_harmless]


def generate(seed, names, seconds, chosen):
    """Returns the faults for a period, in order. The same seed always gives the same faults."""
    rng = random.Random(f"{seed}.faults")
    repairing = threading.Event()
    pause = rng.choice([1.5, 3, 5])
    moment, faults = 0.0, []
    while moment < seconds:
        kind = rng.choices(chosen, [kind.weight for kind in chosen])[0]
        faults.append(Fault(moment, kind, rng.choice(names), random.Random(rng.random()), repairing))
        moment += rng.expovariate(1 / pause)
    return faults


def inject(cluster, faults, seconds):
    """Injects the faults over a period, then has each undo its damage. Returns the faults that were injected."""
    began, threads, done = time.monotonic(), [], []

    def happen(fault, occupied):
        try:
            fault.kind.inject(fault, cluster)
        except Exception:  # A bug in the harness must not let the run pass.
            cluster.violations.add(f"the harness failed at {fault.kind.name}: {traceback.format_exc()}")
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
    cluster.timeline.note("harness", "all faults are being repaired")
    for fault in faults:
        fault.repairing.set()
    for thread in threads:
        thread.join(60)
    return done


def repair(cluster):
    """Brings every node back, whatever state it was left in."""
    cluster.truth.unset_all()
    for machine in cluster.machines.values():
        machine.set_clock(0)
        with machine.lock:
            if machine.back_at is not None:
                machine.back_at = min(machine.back_at, time.monotonic() + 0.3)
        machine.pause(False)


def tidy(cluster):
    """Lets every resource run everywhere again and clears its failures, as an operator would. Returns whether all commands were accepted. They
    can fail if the node has just started, or is being fenced for a stop that failed while no fence device worked."""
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
