"""A node that is merely slow is never fenced."""
import os
import subprocess
import time

from harness.network import both_ways
from scenarios.scenario import expect, scenario

SECONDS = 60
LONGEST_PAUSE = 2.5


@scenario("overload", "full CPU load, 20 % packet loss and pauses of up to 2.5 s cause no fencing")
def overload(trial):
    cluster, began = trial.cluster, time.monotonic()
    pairs = {pair for name in cluster.names for pair in both_ways([name], [other for other in cluster.names if other != name])}
    hogs = [subprocess.Popen(["timeout", str(SECONDS + 10), "sh", "-c", "while :; do :; done"]) for _ in range(2 * os.cpu_count())]
    try:
        # A lost ARP request blocks all packets for a second, which would make a pause longer than the token timeout.
        with cluster.network.dropping(sorted(pairs), percent=20, passes_arp=True):
            while time.monotonic() < began + SECONDS:
                machine = cluster.machines[cluster.rng.choice(cluster.names)]
                seconds = cluster.rng.choice([LONGEST_PAUSE, cluster.rng.uniform(0.1, LONGEST_PAUSE)])
                cluster.timeline.note("fault", f"freeze: {machine.name} for {seconds:.2f} s")
                with machine.standing_still("frozen"):
                    machine.group.freeze()
                    time.sleep(seconds)
                    machine.group.freeze(False)
                time.sleep(cluster.rng.uniform(0.5, 3))
    finally:
        for hog in hogs:
            hog.terminate()
            hog.wait()
    cluster.settle(30, "after the overload")
    fenced = [f"{node} by {by}" for _, node, by in cluster.truth.fencings(began, "begins")]
    expect(trial, not fenced, f"healthy nodes were fenced: {', '.join(fenced)}")
