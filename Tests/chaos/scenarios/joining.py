"""A joining node disrupts nothing, even if it has an empty disk or a new address."""
import os
import time

from changes import values
from harness.network import both_ways
from scenarios.scenario import expect, scenario


@scenario("empty-node-joins", "a briefly isolated node with an empty disk adopts the cluster's state and does not become DC", 3)
def empty_node(trial):
    cluster = trial.cluster
    # Make every node rejoin once, so that none is left from the first ring.
    for machine in cluster.machines.values():
        machine.cut_power(0.5)
        if not cluster.settle(30, "after a power cut"):
            return
    controller = cluster.controller()
    newcomer = [name for name in cluster.names if name != controller][-1]
    # Cause a failure that the cluster must remember.
    home = min(cluster.truth.active()["s8"])
    os.unlink(f"{cluster.truth.directory}/active/s8@{home}")
    cluster.wait(10, lambda: cluster.truth.active().get("s8"))
    cluster.settle(20, "after a service failed")

    def failures():
        return {name for name in values(cluster.cib(controller)) if name.startswith("fail-count-s8")}

    expect(trial, failures(), "the failure of a service is not recorded")
    machine = cluster.machines[newcomer]
    machine.cut_power(None)
    cluster.wait(20, lambda: list(cluster.truth.fencings(machine.absences[-1].begin, "done")))
    time.sleep(3)
    machine.disk.format()
    with cluster.network.dropping(both_ways([newcomer], [name for name in cluster.names if name != newcomer])):
        machine.start()
        cluster.wait(20, lambda: (cluster.status(newcomer) or {}).get("phase") == "member")
        time.sleep(2)
    began = time.monotonic()
    if not cluster.settle(30, "after the newcomer joined"):
        return
    expect(trial, cluster.controller() == controller, f"{controller} is no longer the DC after {newcomer} joined")
    if home != newcomer:
        expect(trial, failures(), "the failure of a service is forgotten")
    moved = [text for _, text in cluster.truth.log(began) if text.endswith(" stop")]
    expect(trial, not moved, f"services were stopped because a node joined: {', '.join(moved)}")


@scenario("new-address", "a node's address changes in corosync.conf and all nodes reload it; no node is fenced")
def new_address(trial):
    cluster, began = trial.cluster, time.monotonic()
    for attempt in range(12):
        name = cluster.names[attempt % len(cluster.names)]
        cluster.network.readdress(name, 0, cluster.network.next_address(name, 0))
        cluster.write_configuration()
        # The nodes reload at different times.
        order = cluster.names if attempt % 4 < 2 else cluster.names[::-1]
        for other in order:
            cluster.machines[other].reload()
            time.sleep(0.05 * (attempt % 5))
        time.sleep(2.5)
    fenced = [f"{target} by {by}" for _, target, by in cluster.truth.fencings(began, "begins")]
    expect(trial, not fenced, f"fenced because an address changed: {', '.join(fenced)}")
    cluster.settle(30, "after twelve new addresses")


def restart_beside(trial, trouble, begin, end):
    """Restarts nodes while another node's disk is failing, so that rings form which that node cannot record."""
    cluster, began = trial.cluster, time.monotonic()
    for troubled, other in (("n1", "n2"), ("n3", "n1")):
        begin(cluster.machines[troubled])
        cluster.machines[other].expect_stop(0.5)
        cluster.ask(other, "POST", "/v1/shutdown")
        cluster.wait(10, lambda: not cluster.machines[other].pid())
        cluster.wait(10, cluster.is_whole)
        time.sleep(1)
        end(cluster.machines[troubled])
        if not cluster.settle(30, f"after {other} started while the disk of {troubled} {trouble}"):
            break
    fenced = [f"{target} by {by}" for _, target, by in cluster.truth.fencings(began, "begins")]
    expect(trial, not fenced, f"fenced because a disk {trouble}: {', '.join(fenced)}")


@scenario("full-disk", "a node whose disk is full stays a member when another one starts, and is not fenced", 5)
def full_disk(trial):
    restart_beside(trial, "was full", lambda machine: machine.disk.fill(), lambda machine: machine.disk.empty())


@scenario("hanging-disk", "a node whose disk hangs stays a member when another one starts, and is not fenced", 5)
def hanging_disk(trial):
    restart_beside(
        trial, "hung", lambda machine: machine.hang_disk(True), lambda machine: machine.hang_disk(False))
