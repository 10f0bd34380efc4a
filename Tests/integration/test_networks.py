"""A half-broken network costs no node and no resource, and every member says what is broken.

Each test has its own sandbox, so tests cannot share a cluster. To keep them cheap, most put theirs through several faults in turn.
"""
import contextlib
import itertools
import json
import re
import shutil
import tempfile

import pytest

from harness import read_file, services
from harness.layer import Layer
from harness.network import both_ways


@pytest.fixture
def power_on(request):
    """A function that returns a `ServiceCluster` whose daemons have not been started yet."""
    if not shutil.which("nft"):
        pytest.skip("nft is not installed; run: tools/packages test")
    with contextlib.ExitStack() as cleanup:
        def start(count, homes, links=1):
            layer = Layer(f"{tempfile.mkdtemp(prefix='networks.')}/layer")
            layer.install_lockstep("node", "names")
            services.add_agents(layer)
            cluster = cleanup.enter_context(services.ServiceCluster(layer, count, homes, links))
            cleanup.callback(cluster.save_logs, request.node.log_directory)
            return cluster

        yield start


class Watch:
    """Forms the cluster, and then fails as soon as a node is fenced, a service stops, or a node in `staying` gets an unexpected membership."""

    def __init__(self, cluster, staying=None):
        cluster.form()
        self.cluster, self.sizes = cluster, set()
        self._rings_before = {name: len(cluster.memberships(name)) for name in staying or cluster.nodes}

    def check(self):
        """New memberships are expected only if their number of members is in `sizes`."""
        assert (self.cluster.fenced(), self.cluster.stopped()) == ([], [])
        for name, before in self._rings_before.items():
            assert [line for line, size in self.cluster.memberships(name)[before:] if size not in self.sizes] == [], f"the ring of {name} changed"

    def until(self, what, condition):
        self.cluster.expect(what, lambda: self.check() or condition())
        self.check()

    def until_named(self, names, *words):
        for name in names:
            self.until(f"a warning on {name} with the words {words}", lambda: self.cluster.warns(name, *words))

    def until_relay(self, sender, receiver, relay):
        self.until(f"the relay from {sender} to {receiver} to be {relay}", lambda: path(self.cluster, sender, receiver)["relay"] == relay)

    def change(self, *names):
        for name in names:
            assert self.cluster.change(name), f"the configuration cannot be changed on {name}"
            self.check()


def path(cluster, sender, receiver):
    """Returns what n1 knows about one direction between two nodes."""
    result = cluster.nodes["n1"].run("crm", "cluster", "network", "--json")
    assert result.returncode == 0, result.stderr
    paths = {(each["from"], each["to"]): each for each in json.loads(result.stdout)["paths"]}
    assert paths.keys() == set(itertools.permutations(cluster.nodes, 2))
    return paths[sender, receiver]


def data_packets(cluster, sender, receiver, link):
    """Returns how many data packets one node has sent to another on a link."""
    key = f"stats.knet.node{cluster.network.hosts[receiver]}.link{link}.tx_data_packets"
    return int(cluster.nodes[sender].run("corosync-cmapctl", "-m", "stats", "-g", key).stdout.rpartition("=")[2])


def test_broken_path_is_bridged_and_named_until_it_is_repaired(power_on):
    cluster = power_on(3, homes=["n2", "n3"])
    watch = Watch(cluster)
    with cluster.network.dropping(both_ways(["n2"], ["n3"])):
        watch.until_named(cluster.nodes, "n2", "n3", "link 0", "through n1")
        watch.change("n2", "n3")
        watch.until_relay("n2", "n3", "n1")
        watch.until_relay("n3", "n2", "n1")
        assert re.search(r"\bn1\b.*essential|essential.*\bn1\b", " ".join(cluster.nodes["n2"].run("crm", "check", "survive").stdout.split()))
        for command in (["cluster", "stop", "n1"], ["fencing", "test", "n1", "--for-real", "--yes"]):
            refusal = cluster.nodes["n2"].run("crm", *command)
            assert refusal.returncode != 0 and "n1 is an essential relay" in refusal.stderr

    watch.until_relay("n2", "n3", None)
    watch.until_relay("n3", "n2", None)
    watch.until("the warning to end", lambda: not cluster.warns("n1", "through n1"))
    # With the former relay cut off from n2, only the repaired path is left. The loss is one-way, in the direction of the token.
    with cluster.network.dropping([("n1", "n2")]):
        watch.until_named(cluster.nodes, "n1", "n2", "through n3")
        watch.change("n1", "n2")
        watch.until_named(["n3"], "n3", "essential")
        cluster.nodes["n1"].run("crm", "cluster", "stop", "--all").check_returncode()
        assert not any("unclean" in read_file(node.log) for node in cluster.nodes.values())


def test_nodes_stop_and_start_beside_a_broken_path_and_one_that_nobody_hears_is_fenced(power_on):
    cluster = power_on(4, homes=["n1", "n2"])
    watch = Watch(cluster, staying=["n1", "n2"])
    cluster.network.cut(both_ways(["n2"], ["n3"]))
    watch.until_named(["n4"], "n2", "n3", "through")
    watch.sizes = {3, 4}
    # First a third node, which may be the relay, and then one end of the path.
    for name in ("n4", "n3"):
        assert cluster.stop_daemons(name)
        cluster.wait_until_online(*(other for other in cluster.nodes if other != name))
        watch.change("n2")
        assert name != "n4" or not cluster.warns("n1", "n4", "link 0"), "a node that is off is no network fault"
        cluster.start_daemons(name)
        watch.until(f"{name} to return", lambda: cluster.memberships("n2")[-1][1] == 4)
        cluster.wait_until_online(*cluster.nodes)
        watch.change("n3")

    cluster.network.cut([("n4", other) for other in ("n1", "n2", "n3")])
    cluster.expect("n4 to be fenced", lambda: "n4" not in cluster.running() or set(cluster.fenced()) - {"n4"})
    cluster.wait_until_online("n1", "n2", "n3")
    assert cluster.change("n3")
    assert (cluster.fenced(), cluster.stopped()) == (["n4"], [])


@pytest.mark.long
def test_nodes_that_reach_only_a_hub_keep_running(power_on):
    cluster = power_on(5, homes=["n1", "n2", "n3", "n4", "n5"])
    watch = Watch(cluster)
    spokes = list(itertools.permutations(["n1", "n2", "n3", "n4"], 2))
    cluster.network.cut(spokes)
    watch.until_named(cluster.nodes, "through n5")
    for sender, receiver in spokes:
        watch.until_relay(sender, receiver, "n5")
    watch.change(*cluster.nodes)


@pytest.mark.long
def test_end_of_a_chain_without_resources_leaves_and_returns_only_after_the_repair(power_on):
    cluster = power_on(4, homes=["n4"])
    cluster.form()
    with cluster.network.dropping(both_ways(["n1"], ["n3", "n4"]) + both_ways(["n2"], ["n4"])):
        cluster.expect("a node to be fenced", lambda: cluster.change("n3") and cluster.fenced())
        cluster.wait_until_online("n2", "n3", "n4")
        rings = len(cluster.memberships("n3"))
        cluster.power_on("n1")
        cluster.start_daemons("n1")
        cluster.expect("the reason to be named", lambda: cluster.warns("n3", "n1", "n4", "no node can relay"))
        assert len(cluster.memberships("n3")) == rings
    cluster.expect("n1 to return", lambda: cluster.memberships("n3")[-1][1] == 4)
    assert (cluster.fenced(), cluster.stopped()) == (["n1"], [])


def test_lossy_first_link_is_named_and_left_alone(power_on):
    cluster = power_on(3, homes=["n3"], links=2)
    watch = Watch(cluster)
    cluster.network.cut(both_ways(["n3"], ["n1"]), percent=30, links=[0], passes_arp=True)
    watch.until_named(["n2"], "n1", "n3", "link 0", "loses")
    watch.until("n3 to use link 1", lambda: [link["number"] for link in path(cluster, "n3", "n1")["links"] if link["in_use"]] == [1])
    before = [data_packets(cluster, "n3", "n1", link) for link in (0, 1)]
    watch.change(*["n3"] * 10)
    lossy, healthy = (data_packets(cluster, "n3", "n1", link) - before[link] for link in (0, 1))
    assert lossy * 20 < healthy


@pytest.mark.parametrize("links", [1, pytest.param(2, marks=pytest.mark.long)], ids=["one-link", "two-links"])
def test_mtu_black_hole_is_named_and_changes_go_on(power_on, links):
    cluster = power_on(3, homes=["n3"], links=links)
    watch = Watch(cluster)
    cluster.network.cut(cluster.network.paths_of("n3"), links=[0], mtu=1400)
    watch.change("n3", "n1")
    watch.until_named(cluster.nodes, "n3", "link 0", "MTU")
    watch.until("the matrix to have the smaller MTU", lambda: path(cluster, "n3", "n1")["links"][0]["mtu"] <= 1400)
    assert path(cluster, "n3", "n1")["links"][0]["interface_mtu"] == 1500
    watch.change("n3", "n1")
