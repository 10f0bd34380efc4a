"""Disks that fill up, hang, freeze, become read-only, fail, lose data, or are replaced."""
import os
import time

from changes import setting
from faults.kind import kind
from faults.machines import wait_until_back


@kind("full-disk", is_harmless=True)
def full_disk(fault, cluster):
    machine, seconds = cluster.machines[fault.node], fault.rng.uniform(2, 6)
    fault.note(cluster, f"on {fault.node} for {seconds:.1f} s")
    machine.disk.fill()
    try:
        fault.wait(seconds)
    finally:
        machine.disk.empty()


@kind("read-only-disk", is_harmless=True)
def read_only_disk(fault, cluster):
    machine, seconds = cluster.machines[fault.node], fault.rng.uniform(1, 6)
    if not machine.disk.make_read_only():
        return
    fault.note(cluster, f"on {fault.node} for {seconds:.1f} s")
    try:
        fault.wait(seconds)
    finally:
        machine.disk.make_read_only(False)


@kind("hanging-disk", is_harmless=True)
def hanging_disk(fault, cluster):
    machine, seconds = cluster.machines[fault.node], fault.rng.uniform(0.5, 6)
    fault.note(cluster, f"on {fault.node} for {seconds:.1f} s")
    machine.hang_disk(True)
    try:
        fault.wait(seconds)
    finally:
        machine.hang_disk(False)


@kind("frozen-disk", is_harmless=True)
def frozen_disk(fault, cluster):
    """The freeze sometimes outlasts every timeout of the daemon."""
    machine, seconds = cluster.machines[fault.node], fault.rng.choice([fault.rng.uniform(3, 20)] * 3 + [120])
    with machine.lock:
        if not machine.disk.freeze():
            return
    fault.note(cluster, f"on {fault.node} for {seconds:.0f} s")
    try:
        fault.wait(seconds)
    finally:
        machine.disk.thaw()


@kind("failing-disk")
def failing_disk(fault, cluster):
    """Makes every write fail until the node is power-cycled."""
    machine, seconds = cluster.machines[fault.node], fault.rng.uniform(1, 6)
    if not machine.pid():
        return
    fault.note(cluster, f"on {fault.node}, which is powered off after {seconds:.1f} s")
    machine.disk.fail()
    fault.wait(seconds)
    machine.cut_power(fault.rng.uniform(0.2, 3))
    wait_until_back(fault, machine)


def with_bare_disk(fault, cluster, text, work):
    """Powers a node off and modifies its disk, but only once all other nodes form a partition and have written their CIB. Otherwise the node
    could hold the only copy of an acknowledged change, which no cluster could preserve."""
    machine = cluster.machines[fault.node]
    fault.note(cluster, f"{fault.node} is powered off")
    machine.cut_power(None)
    names = [name for name in cluster.names if name != fault.node]

    def have_others_written():
        """A change is acknowledged only when it is on every member's disk."""
        return cluster.change(names[0], [setting("before-bare-disk", time.monotonic())], timeout=2)[0]

    def are_others_together():
        others = [cluster.status(name) for name in names]
        return all(status and status["phase"] == "member" and status["quorate"] and len(status["members"]) == len(others)
                   for status in others)
    try:
        for _ in range(100):
            if are_others_together() and have_others_written():
                fault.note(cluster, text)
                work(machine)
                break
            fault.wait(0.1)
            if fault.repairing.is_set():
                break
        fault.wait(fault.rng.uniform(0, 2))
    finally:
        machine.start()


@kind("new-disk")
def new_disk(fault, cluster):
    with_bare_disk(fault, cluster, f"{fault.node} gets an empty one", lambda machine: machine.disk.format())


@kind("damaged-file")
def damaged_file(fault, cluster):
    """Truncates the CIB file at a random position, or empties it."""
    def damage(machine):
        machine.disk.attach()
        path = f"{machine.disk.mount_point}/cib/cib.xml"
        if os.path.exists(path):
            share = fault.rng.choice([0, fault.rng.random()])
            os.truncate(path, int(os.path.getsize(path) * share))

    with_bare_disk(fault, cluster, f"the CIB of {fault.node}", damage)
