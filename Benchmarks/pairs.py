"""Lockstep and Pacemaker behind one interface: a pair of nodes with the Dummy resource `app` and a fence agent that succeeds at once."""
import os
import re
import statistics
import tempfile

from harness import BINARIES, REPOSITORY, read_file, require, wait_until
from harness.cluster import Cluster
from harness.layer import Layer
from harness.sandbox import run_in_sandbox

CIB = """<cib admin_epoch="1" epoch="1" num_updates="0" validate-with="pacemaker-3.0" crm_feature_set="3.16.1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="o-1" name="stonith-enabled" value="true"/>
      <nvpair id="o-2" name="no-quorum-policy" value="ignore"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>
      <primitive id="app" class="ocf" provider="heartbeat" type="Dummy">
        <instance_attributes id="app-p"><nvpair id="app-p-1" name="state" value="/run/bench-app.state"/></instance_attributes>
        <operations><op id="app-m" name="monitor" interval="10s"/></operations>
      </primitive>
      <primitive id="fence" class="stonith" type="fence_lockstep_bench">
        <instance_attributes id="fence-p"><nvpair id="fence-p-1" name="pcmk_host_list" value="n1 n2"/></instance_attributes>
      </primitive>
    </resources>
    <constraints><rsc_location id="home" rsc="app" node="n1" score="50"/></constraints>
  </configuration>
  <status/>
</cib>
"""


class Pair(Cluster):
    """The commands differ between the stacks, and so do the daemons; everything else is the same."""

    def __init__(self, layer, cib=CIB, settings=None, **options):
        stack = "pacemaker" if os.path.basename(layer.path) == "pacemaker" else "lockstep"
        settings = settings or {"quorum.two_node": 1, "quorum.wait_for_all": 0}
        super().__init__(stack, os.path.dirname(layer.path), layer, settings=settings, cib=cib, **options)

    def expect(self, what, seconds, condition, interval=0.002):
        if not wait_until(seconds, condition, interval):
            raise RuntimeError(f"{self.stack}: timed out waiting for {what}: {self.nodes['n1'].log_tail()}")

    def has_file(self, node, path):
        return os.path.exists(f"/proc/{self.nodes[node].pid}/root{path}")

    def app_runs_on(self, node):
        return self.has_file(node, "/run/bench-app.state")

    def _command(self, node, lockstep, pacemaker):
        words = f"lockstep {lockstep}" if self.stack == "lockstep" else pacemaker
        return self.nodes[node].run(*words.split(), limit=None)

    def are_both_online(self):
        return "Online: [ n1 n2 ]" in self._command("n1", "status", "crm_mon -1").stdout

    def move(self, node):
        self._command(node, f"resource move app {node}", f"crm_resource --move -r app -N {node}").check_returncode()

    def clear(self, node):
        self._command(node, "resource clear app", "crm_resource --clear -r app")

    def set_standby(self, node, is_on):
        verb, value = ("standby", "on") if is_on else ("online", "off")
        self._command(node, f"node {verb} {node}", f"crm_attribute -N {node} -n standby -v {value} -l forever")

    def daemons(self, node):
        """Returns the PIDs of the node's cluster daemons."""
        return [pid for pid in self.nodes[node].pids() if re.match("lockstep|corosync|pacemaker", read_file(f"/proc/{pid}/comm"))]

    def memory(self, node):
        return megabytes(processes(self.nodes[node]))


def processes(node):
    """Returns the PIDs of the node's processes, without those of the harness."""
    return [pid for pid in node.pids() if read_file(f"/proc/{pid}/comm").strip() not in ("boot-overlay", "sleep", "unshare", "nsenter")]


def megabytes(pids, kind="Pss"):
    """Returns the sum of the processes' proportional set sizes, or of another line of smaps_rollup."""
    return sum(int(size) for pid in pids for size in re.findall(rf"(?m)^{kind}: +(\d+)", read_file(f"/proc/{pid}/smaps_rollup"))) / 1024


def add_options(parser):
    parser.add_argument("--only", choices=("lockstep", "pacemaker"))
    parser.add_argument("--build", action="append", default=[], metavar="NAME=DIRECTORY", help="also measure another build of Lockstep")


def builds(options):
    """Returns the directory of each build of Lockstep that is to be measured."""
    return {} if options.only == "pacemaker" else dict([("lockstep", BINARIES), *(build.split("=", 1) for build in options.build)])


def run_benchmark(options, benchmark, programs=None, parts=("node",)):
    """Calls `benchmark(options, layers)` in a sandbox, with a layer for each side to measure. The first side is the reference.

    `programs` maps C sources below Benchmarks to their paths on the nodes. `parts` are those of packaging/install.
    """
    lockstep_builds, has_pacemaker = builds(options), options.only != "lockstep"
    require("cc", *["corosync", "pacemakerd", "crm_resource"] * has_pacemaker, status=0)
    with tempfile.TemporaryDirectory(prefix="lockstep-bench.") as workspace:
        layers = {name: Layer(f"{workspace}/{name}") for name in [*lockstep_builds, *["pacemaker"] * has_pacemaker]}
        for name, layer in layers.items():
            if name in lockstep_builds:
                layer.install_lockstep(*parts, binaries=lockstep_builds[name])
            layer.add(f"{REPOSITORY}/Benchmarks/fence_instant", "/usr/sbin/fence_lockstep_bench")
            for source, target in (programs or {}).items():
                layer.compile(f"{REPOSITORY}/Benchmarks/{source}", target)
        return run_in_sandbox(lambda: benchmark(options, layers))


def medians(metrics, rounds):
    """Returns each side's median for every metric."""
    return {name: {metric: statistics.median(one[metric] for one in some) for metric in metrics} for name, some in rounds.items()}


def show(title, metrics, rounds):
    """Prints the medians of all sides, with their ratios to the first side."""
    table = medians(metrics, rounds)
    if not table:
        return
    print(f"{title:20}" + "".join(f"{name:>{18 if place else 10}}" for place, name in enumerate(table)))
    for metric in metrics:
        first, *others = (side[metric] for side in table.values())
        print(f"  {metric:18}{first:10.3f}" + "".join(f"{value:10.3f}" + (f"{value / first:6.1f} x" if first else " " * 8) for value in others), flush=True)
