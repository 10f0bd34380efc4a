"""A pair of nodes with a witness on a third machine, and with simulated watchdogs."""
import functools
import os

from harness import write_file
from harness.watchdog import Watchdog

KEY = "5a" * 32
_PAIR = {"quorum.two_node": 1, "witness.id": "test", "witness.watchdog_device": "/run/watchdog"}
SETTINGS = _PAIR | {"witness.address": "10.77.0.3"}
# The record is in a directory that the nodes share, and the server stays unused.
DIRECTORY_SETTINGS = _PAIR | {"witness.directory": "/run/lab/witness"}
OPTIONS = '<nvpair id="o-2" name="stonith-watchdog-timeout" value="-1"/>'


class Witness:
    """Adds the witness and the watchdogs to a `Cluster` that was created with `SETTINGS` and the outsider "w".

    A watchdog powers its node off after `timeout` seconds without a ping. `resets` lists the nodes to which that has happened. While
    `is_jammed` is set, it does not happen.
    """

    def __init__(self, cluster, timeout):
        self.cluster, self.timeout, self.resets, self.is_jammed = cluster, timeout, [], False
        self.cluster.outsiders["w"].run("lockstep-witness", "add", "test", text=KEY).check_returncode()
        os.makedirs(f"{cluster.shared}/witness/test", exist_ok=True)
        self.start_server()
        for name, node in cluster.nodes.items():
            Watchdog(node, f"{cluster.shared}/watchdog.{name}", timeout, functools.partial(self._reset, name))

    def start_server(self):
        self.cluster.outsiders["w"].start("lockstep-witness", "serve")

    def start_node(self, name):
        """Powers the node on if necessary, and starts its daemon."""
        # A watchdog that a crashed daemon has left armed may expire meanwhile.
        with self.cluster.power_lock:
            if not self.cluster.nodes[name].pid:
                self.cluster.power_on(name)
            root = f"/proc/{self.cluster.nodes[name].pid}/root"
            write_file(f"{root}/etc/corosync/witness.key", KEY + "\n")
            if not os.path.lexists(f"{root}/run/watchdog"):
                os.symlink(f"/run/lab/watchdog.{name}", f"{root}/run/watchdog")
            self.cluster.start_daemons(name)

    def _reset(self, name):
        if not self.is_jammed:
            self.resets.append(name)
            self.cluster.power_off(name)
