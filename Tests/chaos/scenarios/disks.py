"""A frozen or full disk delays only the work that needs the disk."""
import os
import time

import services
from scenarios.scenario import expect, expect_one_fencing, scenario


def expect_warnings(trial, node, troubled):
    """Changes succeed with a warning that names the node, also when repeated, and the status names it too."""
    cluster = trial.cluster
    for value in ("1", "2", "2"):
        status, text = cluster.operate(node, "node", "attribute", node, "set", "data", value, timeout=30)
        expect(trial, status == 0 and f"node {troubled} could not write it to disk" in text, f"a change says: {status}, {text}")
    _, text = cluster.command(node, "status")
    expect(trial, f"{troubled} cannot write the CIB" in text, f"the status does not name the disk: {text}")


def expect_recovery_of_disk(trial):
    cluster = trial.cluster
    is_well = cluster.wait(30, lambda: not any("disk_failures" in (cluster.status(name) or {}) for name in cluster.names))
    expect(trial, is_well, "a disk that works again is still reported as failing")


def recover_while_frozen(trial, seconds):
    cluster, began = trial.cluster, time.monotonic()
    disk = cluster.machines["n2"].disk
    if not expect(trial, disk.freeze(), "the disk cannot be frozen"):
        return
    try:
        expect_warnings(trial, "n1", "n2")
        cluster.machines["n1"].cut_power(None)
        is_recovered = cluster.wait(60, lambda: services.missing(cluster.truth.active(), 1) is None)
        expect(trial, is_recovered, "n1 died, and n2 has not taken its services over")
        expect_one_fencing(trial, "n1", began)
        time.sleep(max(0, began + seconds - time.monotonic()))
        os.unlink(f"{cluster.truth.directory}/active/s8@n2")
        is_recovered = cluster.wait(60, lambda: "s8" in cluster.truth.active())
        expect(trial, is_recovered, "a service that failed on the node with the frozen disk is not restarted")
        cluster.machines["n1"].start()
        cluster.settle(60, "after n1 came back while the disk of n2 was frozen")
    finally:
        disk.thaw()
    expect_recovery_of_disk(trial)


@scenario("frozen-disk", "a node whose file system is frozen fences its partner and recovers services")
def frozen_disk(trial):
    recover_while_frozen(trial, 0)


@scenario("long-frozen-disk", "like frozen-disk, with a freeze of two minutes")
def long_frozen_disk(trial):
    recover_while_frozen(trial, 120)


@scenario("change-on-full-disk", "a change that one node cannot store succeeds with a warning, and is stored when there is room")
def change_on_full_disk(trial):
    disk = trial.cluster.machines["n2"].disk
    disk.fill()
    expect_warnings(trial, "n1", "n2")
    disk.empty()
    expect_recovery_of_disk(trial)
