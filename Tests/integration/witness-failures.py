#!/usr/bin/env python3
"""Real daemons with a witness: first the documented situations, then random orders of failures. The resource must never run twice."""
import argparse
import contextlib
import os
import random
import signal
import sys
import tempfile
import threading
import time

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from harness import read_file, require, wait_until, witness
from harness.cluster import Cluster
from harness.layer import Layer
from harness.network import both_ways
from harness.node import send_signal
from harness.sandbox import run_in_sandbox

CIB = f"""<cib admin_epoch="1" epoch="1" num_updates="0" validate-with="pacemaker-3.0" crm_feature_set="3.16.1"><configuration>
  <crm_config><cluster_property_set id="cib-bootstrap-options">{witness.OPTIONS}
    <nvpair id="o-3" name="dc-deadtime" value="1s"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
  <resources><primitive id="app" class="ocf" provider="heartbeat" type="Dummy">
    <instance_attributes id="p"><nvpair id="p-1" name="state" value="/run/app.state"/></instance_attributes></primitive></resources>
  <constraints><rsc_location id="home" rsc="app" node="n2" score="50"/></constraints>
</configuration><status/></cib>"""
NODES = ("n1", "n2")


class Trial:
    def __init__(self, cluster):
        self.cluster, self.network, self.witness = cluster, cluster.network, witness.Witness(cluster, timeout=1)
        self.step, self.has_run_twice = "start", False
        threading.Thread(target=self._watch, daemon=True).start()

    def _watch(self):
        while True:
            # n1 is checked again, because the resource may have moved between the first two checks.
            self.has_run_twice |= all(self.runs_on(name) for name in ("n1", "n2", "n1"))
            time.sleep(0.005)

    def runs_on(self, name):
        return os.path.exists(f"/proc/{self.cluster.nodes[name].pid}/root/run/app.state")

    def lockstep(self, name, *words):
        return " ".join(self.cluster.nodes[name].run("lockstep", *words, limit=10).stdout.split())

    def daemons(self, name):
        return [pid for pid in self.cluster.nodes[name].pids() if read_file(f"/proc/{pid}/comm") == "lockstepd\n"]

    def check(self, problem, is_fine):
        if self.has_run_twice or not is_fine:
            logs = "".join(f"\n--- {name}\n" + "\n".join(read_file(self.cluster.nodes[name].log).splitlines()[-40:]) for name in NODES)
            raise AssertionError(f"failed: {self.step}: {'the resource ran on both nodes' if self.has_run_twice else problem}{logs}")

    def expect(self, what, condition):
        self.check(f"timed out waiting for {what}", wait_until(60, condition))

    def is_healthy(self):
        """Restarts any node that is down. Returns whether the resource is on n2 and either node could take over."""
        for name in NODES:
            if not self.cluster.nodes[name].pid or not self.daemons(name):
                self.witness.start_node(name)
                wait_until(5, lambda: self.daemons(name))
        status = self.lockstep("n1", "status")
        records = self.cluster.outsiders["w"].run("lockstep-witness", "list").stdout
        return "Online: [ n1 n2 ]" in status and "witness" not in status and self.runs_on("n2") and "open" in records

    def begin(self, step):
        self.expect("a healthy pair", self.is_healthy)
        # Each node reads the record once a second.
        time.sleep(1.2)
        self.step, self.witness.resets = step, []

    def without_witness(self, *names):
        return self.network.dropping(both_ways(["w"], names or NODES))

    def partitioned(self):
        return self.network.dropping(both_ways(["n1"], ["n2"]))

    def documented_situations(self):
        self.begin("a power loss after the token timeout was changed")
        for node in self.cluster.nodes.values():
            node.run("sh", "-c", "sed -i 's/token: 1000/token: 990/' /etc/corosync/corosync.conf; pkill -HUP -ox lockstepd")
        time.sleep(3)
        self.cluster.power_off("n2")
        self.expect("the resource on n1", lambda: self.runs_on("n1"))
        self.begin("a partition")
        with self.partitioned():
            self.expect("n2 to continue alone", lambda: "OFFLINE: [ n1 ]" in self.lockstep("n2", "status"))
            self.check("the node with the resource did not win", self.runs_on("n2") and "n2" not in self.witness.resets)
        self.begin("the active node loses power, and returns alone")
        self.cluster.power_off("n2")
        self.expect("the resource on n1", lambda: self.runs_on("n1"))
        self.cluster.power_off("n1")
        self.witness.start_node("n2")
        self.expect("the refusal", lambda: "clearstate" in self.lockstep("n2", "status"))
        time.sleep(4)
        self.check("n2 started with an outdated CIB", not self.runs_on("n2"))
        self.cluster.power_off("n2")
        self.witness.start_node("n1")
        self.expect("the last active node to start alone", lambda: self.runs_on("n1"))
        self.begin("a clean shutdown without the witness")
        with self.without_witness():
            self.expect("the warning", lambda: "cannot reach the witness" in self.lockstep("n1", "status"))
            self.cluster.stop_daemons("n2")
            self.expect("the resource on n1", lambda: self.runs_on("n1"))
            time.sleep(3)
            self.check("a node was reset", self.runs_on("n1") and not self.witness.resets)
        self.begin("the active node cannot write to its disk, and loses power after the other has restarted")
        self.cluster.nodes["n2"].run("mount", "--bind", "-o", "ro", "/var/lib/lockstep/cib", "/var/lib/lockstep/cib")
        self.cluster.stop_daemons("n1")
        self.expect("the handover", lambda: "open" not in self.cluster.outsiders["w"].run("lockstep-witness", "list").stdout)
        self.expect("the record to be opened", self.is_healthy)
        self.check("the disk did not fail", "n2 cannot write the CIB" in self.lockstep("n1", "status"))
        self.cluster.power_off("n2")
        self.expect("the resource on n1", lambda: self.runs_on("n1"))
        self.begin("the active node is cut off from everything")
        with self.partitioned(), self.without_witness("n2"):
            self.expect("the resource on n1", lambda: self.runs_on("n1"))
            self.check("n2 was not reset", self.witness.resets == ["n2"])

    @contextlib.contextmanager
    def fault(self, kind, name):
        if kind == "power loss":
            self.cluster.power_off(name)
            yield
        elif kind == "daemon crash":
            send_signal(self.daemons(name), signal.SIGKILL)
            yield
        elif kind == "stall":
            daemons = self.daemons(name)
            send_signal(daemons, signal.SIGSTOP)
            yield
            send_signal(set(daemons) & set(self.daemons(name)), signal.SIGCONT)
        elif kind == "witness crash":
            self.cluster.outsiders["w"].run("pkill", "-KILL", "-f", "lockstep-witness serve")
            yield
            self.witness.start_server()
        else:
            pairs = {"link cut": both_ways(["n1"], ["n2"]), "one-way cut": [(name, other) for other in NODES if other != name],
                     "witness cut": both_ways(["w"], [name])}[kind]
            with self.network.dropping(pairs):
                yield

    def random_round(self, number, chance):
        """Starts up to four faults and ends them in a random order. Nodes that are down may return at any point."""
        kinds = ["power loss", "daemon crash", "stall", "witness crash", "link cut", "one-way cut", "witness cut"]
        faults = [(kind, chance.choice(NODES)) for kind in chance.sample(kinds, chance.randint(1, 4))]
        self.begin(f"round {number}: {faults}")
        waiting, active = list(faults), []
        while waiting or active:
            if waiting and (not active or chance.random() < 0.7):
                active.append(self.fault(*waiting.pop(0)))
                active[-1].__enter__()
                time.sleep(chance.choice((0, 0.3, 0.8, 1.5, 3.5)) * chance.uniform(0.7, 1.3))
            else:
                active.pop(chance.randrange(len(active))).__exit__(None, None, None)
                time.sleep(chance.uniform(0, 0.5))
            if chance.random() < 0.4 and not self.daemons(name := chance.choice(NODES)):
                self.witness.start_node(name)
        return len(self.witness.resets)

    def checker_notices_a_jammed_watchdog(self):
        self.begin("a jammed watchdog")
        self.witness.is_jammed = True
        send_signal(self.daemons("n2"), signal.SIGSTOP)
        assert wait_until(60, lambda: self.has_run_twice), "failed: the checker did not notice that the resource ran twice"


def main(options, workspace, layer):
    with Cluster("lockstep", workspace, layer, settings=witness.SETTINGS | {"totem.token": 1000}, cib=CIB, outsiders=["w"]) as cluster:
        trial, chance = Trial(cluster), random.Random(options.seed)
        trial.documented_situations()
        resets = sum(trial.random_round(number, chance) for number in range(options.rounds))
        trial.checker_notices_a_jammed_watchdog()
        print(f"{options.rounds} random rounds (seed {options.seed}) with {resets} resets; the resource never ran twice")


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--rounds", type=int, default=2)
parser.add_argument("--seed", type=int, default=1)
require("nft")
with tempfile.TemporaryDirectory(prefix="lockstep-test.") as directory:
    files = Layer(f"{directory}/layer")
    files.install_lockstep("node", "witness")
    sys.exit(run_in_sandbox(lambda: main(parser.parse_args(), directory, files)))
