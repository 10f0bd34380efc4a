"""Nodes, what is between them, and how an operator reaches them."""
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
from machine import Machine
from network import Network
from outside import Outside

CONFIGURATION = """totem {{
    version: 2
    cluster_name: chaos
    transport: knet
    crypto_cipher: aes256
    crypto_hash: sha256
}}
nodelist {{
{nodes}}}
quorum {{
    provider: corosync_votequorum
    two_node: {is_pair}
}}
logging {{
    timestamp: off
}}
lockstep {{
    ocf_root: {programs}/ocf
    fence_agents: {programs}/fence
}}
"""


class Cluster:
    """Real daemons in a directory; `place` says where its parts go, `story` and `judge` are told what happens."""

    def __init__(self, place, count, seed, story_of, judge):
        self.place, self.judge = place, judge
        self.dice = random.Random(f"{seed}.cluster")
        self.names = [f"n{number}" for number in range(1, count + 1)]
        self.outside = Outside(place.folder)
        self.story = story_of(self.outside)
        self.network = Network(self.names, links=self.dice.choice([1, 2]))
        self.machines = {}
        for name in self.names:
            os.makedirs(f"{place.folder}/{name}/etc")
            self.machines[name] = Machine(
                name, place, self.network, self.outside, self.story, judge, random.Random(f"{seed}.{name}"))
        self.write_configuration()
        self.command("n1", "keygen")
        with open(f"{place.folder}/n1/etc/authkey", "rb") as key:
            secret = key.read()
        for name in self.names[1:]:
            with open(os.open(f"{place.folder}/{name}/etc/authkey", os.O_WRONLY | os.O_CREAT, 0o400), "wb") as copy:
                copy.write(secret)
        threading.Thread(target=self._tend, daemon=True).start()

    def _tend(self):
        while True:
            for machine in self.machines.values():
                try:
                    machine.tend()
                except Exception:  # Else no machine would ever start again, and the cluster be blamed for it.
                    self.judge.violated(f"the harness failed at {machine.name}: {traceback.format_exc()}")
            time.sleep(0.05)

    def token_timeout(self):
        """Seconds of silence after which a node is lost; corosync.conf(5), token and token_coefficient."""
        return 1 + 0.65 * max(0, len(self.names) - 2)

    def write_configuration(self):
        """The same corosync.conf for all nodes, with the addresses that they have now."""
        nodes = ""
        for name in self.names:
            rings = "".join(f"        ring{link}_addr: {address}\n" for link, address in enumerate(self.network.addresses[name]))
            nodes += f"    node {{\n        name: {name}\n        nodeid: {name[1:]}\n{rings}    }}\n"
        text = CONFIGURATION.format(nodes=nodes, is_pair=int(len(self.names) == 2), programs=self.place.programs)
        for name in self.names:
            with open(f"{self.place.folder}/{name}/etc/corosync.conf", "w", encoding="ascii") as file:
                file.write(text)

    # What an operator does.

    def ask(self, node, method, target, body=None, timeout=10):
        return api.call(f"{self.place.folder}/{node}/run/lockstep.sock", method, target, body, timeout)

    def command(self, node, *words, timeout=20):
        """`lockstep WORDS` on a node: its exit status and what it printed."""
        try:
            done = subprocess.run(
                [f"{self.place.lockstep}/lockstep", "--root", f"{self.place.folder}/{node}", *words],
                stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=timeout, check=False)
            return done.returncode, (done.stdout + done.stderr).strip()
        except subprocess.TimeoutExpired:
            return 124, f"no end after {timeout} s"

    def operate(self, node, *words, timeout=20):
        """The same, noted in the story."""
        status, text = self.command(node, *words, timeout=timeout)
        outcome = f"status {status}: {' / '.join(text.splitlines())[:200]}" if status or text else "done"
        self.story.note("operator", f"{node}$ {' '.join(words)} -> {outcome}")
        return status, text

    def status(self, node):
        """What `GET /v1/status` says; None when there is no answer."""
        code, text = self.ask(node, "GET", "/v1/status", timeout=3)
        return json.loads(text) if code == 200 else None

    def controller(self):
        """The designated controller, as the first node that answers says."""
        for name in self.names:
            status = self.status(name)
            if status and status["controller"]:
                return status["controller"]
        return None

    def change(self, node, operations, timeout=15):
        """Changes the CIB: whether the node acknowledged it as on every disk, and whether it did so with quorum."""
        code, text = self.ask(node, "POST", "/v1/cib/changes", {"operations": operations}, timeout)
        return code == 200 and "disk_failures" not in json.loads(text), code == 200 and json.loads(text)["quorate"]

    # Beginning, and whether all is well.

    def begin(self):
        """Starts the nodes and has them run the services; whether that worked."""
        for machine in self.machines.values():
            machine.start()
        if not self.wait(30, self.is_whole):
            self.judge.violated("the nodes do not form a cluster in 30 s", is_timing=True)
            return False
        script = f"{self.place.folder}/start.crm"
        with open(script, "w", encoding="ascii") as file:
            file.write(services.configuration(self.names, self.outside, self.place.group, self.dice))
        status, text = self.operate("n1", "configure", "load", "update", script, timeout=60)
        if status != 0:
            self.judge.violated(f"the first configuration is refused: {text}")
            return False
        return self.settle(45, "at the beginning")

    def is_whole(self):
        """Whether all nodes are members together."""
        states = [self.status(name) for name in self.names]
        return all(state and state["phase"] == "member" and len(state["members"]) == len(self.names) for state in states)

    @staticmethod
    def wait(seconds, condition):
        """Whether the condition came to hold within so many seconds."""
        limit = time.monotonic() + seconds
        while time.monotonic() < limit:
            if condition():
                return True
            time.sleep(0.1)
        return condition()

    def settle(self, seconds, when):
        """Waits until all is well; that it never is, is a violation."""
        if self.wait(seconds, lambda: self.trouble() is None):
            return True
        self.judge.violated(f"{when}: not well within {seconds} s: {self.trouble()}", is_timing=True)
        return False

    def trouble(self):
        """What is not as it should be on a healthy cluster, in words; None when all is well."""
        controllers = set()
        for name in self.names:
            status = self.status(name)
            if not status:
                return f"{name} does not answer"
            if status["phase"] != "member" or not status["quorate"]:
                return f"{name}: {status['phase']}, quorate: {status['quorate']}"
            if len(status["members"]) != len(self.names):
                return f"{name} sees only {', '.join(member['name'] for member in status['members'])}"
            if status["activity"]["state"] != "idle" or status["pending"]:
                return f"{name} is busy: {status['activity']}, {len(status['pending'])} operations pending"
            controllers.add(status["controller"])
        if len(controllers) != 1:
            return f"several controllers: {controllers}"
        missing = services.missing(self.outside.active(), len(self.names))
        if missing:
            return missing
        if len({self.document(name) for name in self.names}) != 1:
            return "the nodes have different CIBs"
        return None

    def document(self, node):
        """The text of the node's CIB."""
        return self.ask(node, "GET", "/v1/cib")[1]

    def recorded(self, node):
        """Where the node says that services run: {service: {node, …}}; promoted copies as services of their own."""
        _, text = self.command(node, "status", "--output-as=xml")
        found = {}
        for resource in ElementTree.fromstring(text).iter("resource"):
            name = resource.get("id", "").partition(":")[0]
            for place in resource.iter("node") if resource.get("active") == "true" else ():
                found.setdefault(name, set()).add(place.get("name"))
                if resource.get("role") in ("Promoted", "Master"):
                    found.setdefault(f"{name}.promoted", set()).add(place.get("name"))
        return found
