"""A pair of nodes with a witness on a third machine, and with simulated watchdogs."""
import os
import threading
import time

from harness import read_file, write_file

KEY = "5a" * 32
SETTINGS = {"quorum.two_node": 1, "witness.address": "10.77.0.3", "witness.id": "test", "witness.watchdog_device": "/run/watchdog"}
OPTIONS = '<nvpair id="o-2" name="stonith-watchdog-timeout" value="-1"/>'


class Witness:
    """Adds the witness and the watchdogs to a `Cluster` that was created with `SETTINGS` and the outsider "w".

    A watchdog is a file that gets a byte with each ping. It powers its node off once it has not changed for `timeout` seconds, unless a
    "V" has disarmed it. `resets` lists the nodes to which that has happened. While `is_jammed` is set, it does not happen.
    """

    def __init__(self, cluster, timeout):
        self.cluster, self.timeout, self.resets, self.is_jammed = cluster, timeout, [], False
        self._pings = {}
        self.cluster.outsiders["w"].run("lockstep-witness", "add", "test", text=KEY).check_returncode()
        self.start_server()
        threading.Thread(target=self._watch, daemon=True).start()

    def start_server(self):
        self.cluster.outsiders["w"].start("lockstep-witness", "serve")

    def start_node(self, name):
        """Powers the node on if necessary, and starts its daemon."""
        if not self.cluster.nodes[name].pid:
            self.cluster.power_on(name)
        root = f"/proc/{self.cluster.nodes[name].pid}/root"
        write_file(f"{root}/etc/corosync/witness.key", KEY + "\n")
        # A new daemon writes from the start of the file, so an earlier disarming must not remain in it.
        write_file(f"{root}/run/watchdog", "", "w" if "V" in read_file(f"{root}/run/watchdog") else "a")
        self.cluster.start_daemons(name)

    def _watch(self):
        while True:
            for name, node in self.cluster.nodes.items():
                path, now = f"/proc/{node.pid}/root/run/watchdog", time.monotonic()
                try:
                    state = (node.pid, os.stat(path).st_mtime_ns)
                except OSError:
                    continue
                if self._pings.get(name, (None,))[0] != state:
                    self._pings[name] = (state, now)
                elif now - self._pings[name][1] > self.timeout and set(read_file(path)) == {"."} and not self.is_jammed:
                    self.resets.append(name)
                    self.cluster.power_off(name)
            time.sleep(0.01)
