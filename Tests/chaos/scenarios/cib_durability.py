"""A change that was acknowledged with quorum is never lost, whichever CIB a returning node brings."""
import os
import threading
import time

from changes import setting, values
from harness.network import both_ways
from scenarios.scenario import expect, scenario


def returning_node(trial, leave):
    """n3 leaves and the others make a change. Then n3 restarts in isolation, makes more changes, and rejoins."""
    cluster = trial.cluster
    machine = cluster.machines["n3"]
    # If n3 is fenced, it must not boot before it has been isolated.
    machine.boot_time = 60
    leave(machine)
    cluster.wait(20, lambda: not machine.pid() and len((cluster.status("n1") or {"members": []})["members"]) == 2)
    time.sleep(2)
    with cluster.network.dropping(both_ways(["n3"], ["n1", "n2"])):
        is_done, is_quorate = cluster.change("n1", [setting("important")])
        expect(trial, is_done and is_quorate, f"two of three nodes make a change: acknowledged {is_done}, with quorum {is_quorate}")
        machine.start()
        cluster.wait(20, lambda: (cluster.status("n3") or {}).get("phase") == "member")
        time.sleep(1)
        for number in range(8):
            _, is_quorate = cluster.change("n3", [setting("other", number)], timeout=5)
            expect(trial, not is_quorate, "an isolated node acknowledged a change with quorum")
    if cluster.settle(30, "after the partition healed"):
        expect(trial, "important" in values(cluster.cib("n1")), "the majority's change was lost")


@scenario("stopped-node-returns", "the majority's change wins over those of an isolated node that was stopped cleanly", 3)
def stopped_node(trial):
    def leave(machine):
        machine.expect_stop(None)
        trial.cluster.ask("n3", "POST", "/v1/shutdown")

    returning_node(trial, leave)


@scenario("lost-node-returns", "the majority's change wins over those of an isolated node that lost power", 3)
def lost_node(trial):
    returning_node(trial, lambda machine: machine.cut_power(None))


@scenario("survivor-changes", "after its peer stops or fails, a node has quorum and keeps its changes")
def survivor(trial):
    cluster = trial.cluster
    machine = cluster.machines["n2"]
    for way in ("stop", "death"):
        if way == "stop":
            machine.expect_stop(None)
            cluster.ask("n2", "POST", "/v1/shutdown")
        else:
            machine.cut_power(None)
        cluster.wait(20, lambda: not machine.pid() and len((cluster.status("n1") or {"members": []})["members"]) == 1)
        time.sleep(3)
        expect(trial, cluster.status("n1")["quorate"], f"after the {way} of n2, n1 has no quorum")
        is_done, _ = cluster.change("n1", [setting(way)])
        expect(trial, is_done, f"after the {way} of n2, n1 acknowledges no change")
        machine.start()
        if not cluster.settle(30, f"after the {way} of n2, and its return"):
            return
        expect(trial, way in values(cluster.cib("n2")), f"what n1 changed after the {way} of n2 is lost")


@scenario("split-pair", "during a split brain, no change that is acknowledged with quorum is lost")
def split_pair(trial):
    cluster = trial.cluster
    for attempt in range(4):
        kept, end = [], time.monotonic() + 5

        def ask(name):
            number = 0
            while time.monotonic() < end:
                number += 1
                change = f"split-{attempt}-{name}-{number}"
                if cluster.change(name, [setting(change)], timeout=5)[1]:
                    kept.append(change)
                time.sleep(0.05)

        with cluster.network.dropping(both_ways(["n1"], ["n2"])):
            threads = [threading.Thread(target=ask, args=(name,)) for name in cluster.names]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
        if not cluster.settle(30, "after the partition healed"):
            return
        there = values(cluster.cib("n1"))
        lost = [change for change in kept if change not in there]
        expect(trial, not lost, f"{len(lost)} of {len(kept)} changes acknowledged with quorum are lost: {', '.join(lost[:5])}")


@scenario("fenced-node-returns", "after a split brain, the survivor's one change wins over the fenced node's many")
def fenced_node(trial):
    cluster = trial.cluster
    for attempt in range(3):
        began = time.monotonic()
        for machine in cluster.machines.values():
            machine.boot_time = 4

        def hammer():
            number = 0
            while time.monotonic() < began + 2.5 and cluster.machines["n2"].pid():
                number += 1
                cluster.change("n2", [setting(f"loser-{attempt}-{number}")], timeout=3)

        with cluster.network.dropping(both_ways(["n1"], ["n2"])):
            loser = threading.Thread(target=hammer)
            loser.start()
            cluster.wait(8, lambda: list(cluster.truth.fencings(began, "done")))
            # Usually n1, which fences first.
            survivor = next((by for _, _, by in cluster.truth.fencings(began, "done")), "n1")
            is_done, is_quorate = cluster.change(survivor, [setting(f"survivor-{attempt}")])
            loser.join()
        if not cluster.settle(30, "after the fenced node is back"):
            return
        expect(trial, is_done, "the survivor acknowledges no change")
        is_there = f"survivor-{attempt}" in values(cluster.cib("n1"))
        expect(trial, is_there or not is_quorate, "the survivor's change, acknowledged with quorum, is lost")


@scenario("damaged-copies", "if every node's CIB file is damaged, the numbered backup is used")
def damaged_copies(trial):
    cluster = trial.cluster
    for share in (0.5, 0):
        for number in range(3):
            cluster.change("n1", [setting("number", number)])
        for machine in cluster.machines.values():
            machine.cut_power(None)
        for machine in cluster.machines.values():
            machine.disk.attach()
            path = f"{machine.disk.mount_point}/cib/cib.xml"
            os.truncate(path, int(os.path.getsize(path) * share))
            machine.start()
        if not cluster.settle(30, "after all nodes started with a damaged CIB"):
            return
        number = values(cluster.cib("n1")).get("number")
        expect(trial, number == "2", f"the nodes have change {number} instead of the last of three")
