"""Power failures, and daemons that are killed, paused or starved of CPU."""
import time

from faults.kind import kind


@kind("power-cut", weight=2)
def power_cut(fault, cluster):
    seconds = fault.rng.uniform(0.2, 7)
    fault.note(cluster, f"{fault.node} for {seconds:.1f} s")
    cluster.machines[fault.node].cut_power(seconds)
    wait_until_back(fault, cluster.machines[fault.node])


@kind("blackout", weight=0.5, needs_machine=False)
def blackout(fault, cluster):
    fault.note(cluster, "all nodes lose power")
    for name in cluster.names:
        seconds = fault.rng.uniform(0.2, 4)
        if cluster.machines[name].occupied.acquire(blocking=False):
            cluster.machines[name].cut_power(seconds)
            cluster.machines[name].occupied.release()


@kind("kill-daemon", weight=2)
def kill_daemon(fault, cluster):
    seconds = fault.rng.choice([0.05, fault.rng.uniform(0, 3)])
    fault.note(cluster, f"on {fault.node}, which starts it again after {seconds:.2f} s")
    cluster.machines[fault.node].kill_daemon(seconds)
    wait_until_back(fault, cluster.machines[fault.node])


def wait_until_back(fault, machine):
    """Waits until the node's daemon is running again, or until all faults are to be repaired."""
    while not machine.pid() and not fault.repairing.is_set():
        fault.wait(0.1)


@kind("pause")
def pause(fault, cluster, seconds=None):
    """Pauses only the daemon."""
    machine = cluster.machines[fault.node]
    seconds = seconds or fault.rng.uniform(0.3, fault.rng.choice([1, 8]))
    fault.note(cluster, f"the daemon of {fault.node} for {seconds:.2f} s")
    with machine.standing_still("paused"):
        machine.pause(True)
        try:
            fault.wait(seconds)
        finally:
            machine.pause(False)


@kind("freeze")
def freeze(fault, cluster, seconds=None):
    """Freezes the whole node, including its agents."""
    machine = cluster.machines[fault.node]
    seconds = seconds or fault.rng.uniform(0.3, fault.rng.choice([1, 8]))
    fault.note(cluster, f"{fault.node} for {seconds:.2f} s")
    with machine.standing_still("frozen"):
        machine.group.freeze()
        try:
            fault.wait(seconds)
        finally:
            machine.group.freeze(False)


@kind("short-pause", is_harmless=True)
def short_pause(fault, cluster):
    pause(fault, cluster, cluster.token_timeout() * fault.rng.uniform(0.2, 0.8))


@kind("short-freeze", is_harmless=True)
def short_freeze(fault, cluster):
    freeze(fault, cluster, cluster.token_timeout() * fault.rng.uniform(0.2, 0.8))


@kind("starve", is_harmless=True)
def starve(fault, cluster):
    """Lets the node run for only a part of every 100 ms, like an overcommitted hypervisor."""
    machine = cluster.machines[fault.node]
    seconds, share = fault.rng.uniform(2, 8), fault.rng.uniform(0.1, 0.4)
    fault.note(cluster, f"{fault.node} gets {share:.0%} of the time for {seconds:.1f} s")
    limit = time.monotonic() + seconds
    try:
        while time.monotonic() < limit and not fault.repairing.is_set():
            machine.group.freeze()
            time.sleep(0.1 * (1 - share))
            machine.group.freeze(False)
            time.sleep(0.1 * share)
    finally:
        machine.group.freeze(False)
