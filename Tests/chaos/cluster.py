"""A cluster under chaos: its nodes, its network, the operator's commands, and the health check."""
import json
import os
import random
import subprocess
import threading
import time
import traceback
import xml.etree.ElementTree as ElementTree

import api
import services
from ground_truth import GroundTruth
from harness import BINARIES, corosync_conf, wait_until, write_file
from harness.network import Network
from machine import Machine
from timeline import Timeline


class Cluster:
    """Real daemons in a `Workspace`. Events go to `timeline`, and broken guarantees go to `violations`."""

    def __init__(self, workspace, count, seed, is_verbose, violations):
        self.workspace, self.violations = workspace, violations
        self.rng = random.Random(f"{seed}.cluster")
        self.names = [f"n{number}" for number in range(1, count + 1)]
        self.truth = GroundTruth(workspace.directory)
        self.timeline = Timeline(workspace.directory, self.truth, is_verbose)
        subnets = [f"10.76.{link}" for link in range(self.rng.choice([1, 2]))]
        self.network = Network("chaos", {name: int(name[1:]) for name in self.names}, subnets)
        self.network.create()
        self.machines = {name: Machine(name, self, random.Random(f"{seed}.{name}")) for name in self.names}
        self._key = os.urandom(256)
        self.write_configuration()
        threading.Thread(target=self._supervise, daemon=True).start()

    def _supervise(self):
        while True:
            for machine in self.machines.values():
                try:
                    machine.supervise()
                except Exception:  # Otherwise no node would ever restart, and the cluster would be blamed.
                    self.violations.add(f"the harness failed at {machine.name}: {traceback.format_exc()}")
            time.sleep(0.05)

    def token_timeout(self):
        """Returns the token timeout in seconds. With the defaults, it does not grow with the number of nodes."""
        return 3

    def write_configuration(self):
        """Writes the same corosync.conf for all nodes, with their current addresses."""
        settings = corosync_conf.ENCRYPTED | {
            "quorum.two_node": int(len(self.names) == 2), "logging.timestamp": "off",
            "lockstep.ocf_root": f"{self.workspace.programs}/ocf", "lockstep.fence_agents": f"{self.workspace.programs}/fence"}
        for machine in self.machines.values():
            corosync_conf.write(f"{machine.directory}/etc", self.network.addresses, settings, self._key)

    # Operator actions.

    def ask(self, node, method, target, body=None, timeout=10):
        return api.call(f"{self.workspace.directory}/{node}/run/lockstep.sock", method, target, body, timeout)

    def command(self, node, *words, timeout=20):
        """Runs `lockstep WORDS` on a node, and returns its exit status and output."""
        try:
            done = subprocess.run(
                [f"{BINARIES}/lockstep", "--root", f"{self.workspace.directory}/{node}", *words],
                stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=timeout, check=False)
            return done.returncode, (done.stdout + done.stderr).strip()
        except subprocess.TimeoutExpired:
            return 124, f"timed out after {timeout} s"

    def operate(self, node, *words, timeout=20):
        """Like `command`, but also records the command in the timeline."""
        status, text = self.command(node, *words, timeout=timeout)
        outcome = f"status {status}: {' / '.join(text.splitlines())[:200]}" if status or text else "done"
        self.timeline.note("operator", f"{node}$ {' '.join(words)} -> {outcome}")
        return status, text

    def status(self, node):
        """Returns the result of `GET /v1/status`, or None if the node does not respond."""
        code, text = self.ask(node, "GET", "/v1/status", timeout=3)
        return json.loads(text) if code == 200 else None

    def controller(self):
        """Returns the DC, as reported by the first node that knows one."""
        for name in self.names:
            status = self.status(name)
            if status and status["controller"]:
                return status["controller"]
        return None

    def change(self, node, operations, timeout=15):
        """Changes the CIB. Returns whether the change was acknowledged as written to every disk, and whether the node had quorum."""
        code, text = self.ask(node, "POST", "/v1/cib/changes", {"operations": operations}, timeout)
        return code == 200 and "disk_failures" not in json.loads(text), code == 200 and json.loads(text)["quorate"]

    # Startup and health checks.

    def begin(self):
        """Starts the nodes and the resources, and returns whether the cluster became healthy."""
        for machine in self.machines.values():
            machine.start()
        if not self.wait(30, self.is_whole):
            self.violations.add("the nodes did not form a cluster within 30 s", is_timing=True)
            return False
        script = f"{self.workspace.directory}/start.crm"
        write_file(script, services.configuration(self.names, self.truth, self.workspace.group, self.rng))
        status, text = self.operate("n1", "configure", "load", "update", script, timeout=60)
        if status != 0:
            self.violations.add(f"the initial configuration was rejected: {text}")
            return False
        return self.settle(45, "at startup")

    def is_whole(self):
        """Returns whether all nodes are members of one partition."""
        states = [self.status(name) for name in self.names]
        return all(state and state["phase"] == "member" and len(state["members"]) == len(self.names) for state in states)

    @staticmethod
    def wait(seconds, condition):
        return wait_until(seconds, condition, 0.1)

    def settle(self, seconds, when):
        """Waits until the cluster is healthy, and records a violation on timeout."""
        if self.wait(seconds, lambda: self.trouble() is None):
            return True
        self.violations.add(f"{when}: the cluster did not become healthy within {seconds} s: {self.trouble()}", is_timing=True)
        return False

    def trouble(self):
        """Returns a description of why the cluster is not healthy, or None if it is."""
        controllers = set()
        for name in self.names:
            status = self.status(name)
            if not status:
                return f"{name} does not respond"
            if status["phase"] != "member" or not status["quorate"]:
                return f"{name}: {status['phase']}, quorate: {status['quorate']}"
            if len(status["members"]) != len(self.names):
                return f"{name} sees only {', '.join(member['name'] for member in status['members'])}"
            if status["activity"]["state"] != "idle" or status["pending"]:
                return f"{name} is busy: {status['activity']}, {len(status['pending'])} operations pending"
            controllers.add(status["controller"])
        if len(controllers) != 1:
            return f"several controllers: {controllers}"
        missing = services.missing(self.truth.active(), len(self.names))
        if missing:
            return missing
        if len({self.cib(name) for name in self.names}) != 1:
            return "the nodes have different CIBs"
        return None

    def cib(self, node):
        """Returns the node's CIB as text."""
        return self.ask(node, "GET", "/v1/cib")[1]

    def recorded(self, node):
        """Returns where the node reports resources as running: {resource: {node, …}}. Promoted instances are also listed as NAME.promoted."""
        _, text = self.command(node, "status", "--output-as=xml")
        found = {}
        for resource in ElementTree.fromstring(text).iter("resource"):
            name = resource.get("id", "").partition(":")[0]
            for location in resource.iter("node") if resource.get("active") == "true" else ():
                found.setdefault(name, set()).add(location.get("name"))
                if resource.get("role") in ("Promoted", "Master"):
                    found.setdefault(f"{name}.promoted", set()).add(location.get("name"))
        return found
