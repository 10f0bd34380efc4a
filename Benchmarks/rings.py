"""Clusters of lockstepd or corosync for the benchmarks of the messaging layer."""
import os
import re
import tempfile

from harness import BINARIES, REPOSITORY, corosync_conf, read_file, require, wait_until
from harness.cluster import Cluster
from harness.layer import Layer
from harness.node import send_signal
from harness.sandbox import run_in_sandbox


def add_options(parser):
    parser.add_argument("--only", choices=("lockstep", "corosync"))
    parser.add_argument("--daemon", default=f"{BINARIES}/lockstepd", help="the lockstepd to measure")


def run_benchmark(arguments, benchmark):
    """Calls `benchmark(arguments, stacks, layer)` in a sandbox. The layer has the daemon and the libcpg clients."""
    stacks = [arguments.only] if arguments.only else ["lockstep", "corosync"]
    require("cc", *{"corosync"} & set(stacks), status=0)
    with tempfile.TemporaryDirectory(prefix="lockstep-bench.") as workspace:
        layer = Layer(f"{workspace}/layer")
        layer.add(arguments.daemon, "/usr/sbin/lockstepd")
        for name in ("groups", "rings"):
            layer.compile(f"{REPOSITORY}/Benchmarks/messaging/{name}.c", f"/usr/sbin/bench-{name}", "-lcpg")
        return run_in_sandbox(lambda: benchmark(arguments, stacks, layer))


def moment(line):
    """Returns the time of a log line in seconds since midnight. This needs `timestamp: hires` in corosync.conf."""
    hour, minute, second, fraction = re.search(r"(\d\d):(\d\d):(\d\d)[.,](\d+)", line).groups()
    return int(hour) * 3600 + int(minute) * 60 + int(second) + float("0." + fraction)


class Ring(Cluster):
    """By default, lockstepd runs without its resource manager."""

    def __init__(self, stack, layer, count, is_encrypted=True, settings=None):
        defaults = {"lockstep.resource_manager": "none"} | (corosync_conf.ENCRYPTED if is_encrypted else {"totem.secauth": "off"})
        if count == 2:
            defaults |= {"quorum.two_node": 1, "quorum.wait_for_all": 0}
        super().__init__(stack, os.path.dirname(layer.path), layer, count, settings=defaults | (settings or {}))

    def form(self):
        """Starts the daemons and a receiver on each node, and waits until all receivers are in one process group."""
        self.start_daemons()
        for node in self.nodes.values():
            node.start("bench-groups", "receive")
        if not wait_until(30, lambda: self.client("count", len(self.nodes)) is not None, 0.1):
            raise RuntimeError(f"{self.stack} did not form a ring of {len(self.nodes)} nodes: {self.nodes['n1'].log_tail()}")

    def client(self, *words):
        """Runs the libcpg client on n1, and returns the numbers that it prints, or None if it fails."""
        done = self.nodes["n1"].run("bench-groups", *map(str, words), limit=None)
        return [float(word) for word in done.stdout.split()] if done.returncode == 0 else None

    def _daemon_pids(self, name):
        return [pid for pid in self.nodes[name].pids() if read_file(f"/proc/{pid}/comm").strip() in ("corosync", "lockstepd", "messaging")]

    def cpu_meter(self):
        """Returns a function that reports the CPU seconds that the daemons have used since this call."""
        pids = [pid for name in self.nodes for pid in self._daemon_pids(name)]

        def total():
            return sum(int(ticks) for pid in pids for ticks in read_file(f"/proc/{pid}/stat").rpartition(")")[2].split()[11:13])

        before = total()
        return lambda: (total() - before) / os.sysconf("SC_CLK_TCK")

    def signaller(self, name):
        """Returns a function that sends a signal to the node's daemon. The lookup happens now, outside of any measurement."""
        pids = self._daemon_pids(name)
        return lambda number: send_signal(pids, number)
