"""An address of a service on all nodes moves by a lease, without fencing, and two nodes never answer on it together."""
import contextlib
import os
import random
import re
import shutil
import signal
import tempfile
import time
from xml.etree import ElementTree

import pytest

from harness import read_file, write_file
from harness.lab import eventually
from harness.leases import ADDRESS, ADDRESS6, CLIENTS, LeaseCluster
from harness.network import both_ways
from harness.witness import DIRECTORY_SETTINGS


@pytest.fixture
def start(request):
    """Starts a `LeaseCluster`. The test fails if two of its nodes have ever answered together."""
    for program in ("nginx", "nft", "tc"):
        if not shutil.which(program):
            pytest.skip(f"{program} is not installed; run: tools/packages test")
    with contextlib.ExitStack() as cleanup:
        def check(cluster):
            assert not cluster.probe or cluster.overlaps() == []

        def start_cluster(count=2, meta="", is_leased=True, **options):
            cluster = cleanup.enter_context(LeaseCluster(tempfile.mkdtemp(prefix="lease."), count, **options))
            cleanup.callback(cluster.save_logs, request.node.log_directory)
            cleanup.callback(check, cluster)
            cluster.set_up(meta)
            if is_leased:
                cluster.wait_until_ready()
            return cluster
        yield start_cluster


def wait_for(cluster, name):
    eventually(lambda: cluster.probe.now() == cluster.probe6.now() == [name], f"{name} to answer")


def wait_until_started_on(cluster, name):
    eventually(lambda: f"web-vip (ocf:lockstep:VirtualIP): Started {name}" in cluster.status(name), f"the scheduler to follow to {name}")


@pytest.mark.parametrize("count", [2, 3])
def test_successor_takes_over_although_fencing_does_not_work(start, count):
    cluster = start(count)
    assert f"Failover of {ADDRESS} and {ADDRESS6}: to n2 by a lease of 1s, without fencing" in cluster.status()
    assert not cluster.has_address("n2")
    clients = [cluster.start_client(address) for address in (ADDRESS, ADDRESS6)]
    for name in cluster.nodes:
        write_file(f"{cluster.shared}/cannot-fence.{name}", "")
    begin = time.monotonic()
    # n1 keeps running and still reaches the clients.
    with cluster.network.dropping(both_ways(["n1"], [name for name in cluster.network.hosts if name not in ("n1", "client")])):
        wait_for(cluster, "n2")
        for client in clients:
            client.wait_for_service()
        assert cluster.fenced() == [] and cluster.has_address("n1")
        if not cluster.witness:
            eventually(lambda: "n2 has taken over the lease from n1" in cluster.status("n2"), "the status to say so")
            os.unlink(f"{cluster.shared}/cannot-fence.n2")
        wait_until_started_on(cluster, "n2")
    assert cluster.fenced() == ["n1"]
    # The history ends the outage with the takeover, and not with the fencing.
    outages = cluster.crm("history outages", "n2")
    assert "because n1 was lost" in outages and "fenc" not in outages and outages.count("was down") == 1
    assert cluster.probe.history(begin)[-2:] == ["nobody", "n2"] and cluster.probe.history(begin).count("n2") == 1


def test_probe_sees_two_nodes_once_the_filter_is_off(start):
    cluster = start()
    cluster.signal_daemon("n1", signal.SIGSTOP)
    cluster.nodes["n1"].run("tc", "qdisc", "delete", "dev", "eth1", "clsact").check_returncode()
    eventually(lambda: cluster.probe.overlaps() and cluster.probe6.overlaps(), "both nodes to answer")
    cluster.probe = None


@pytest.mark.serial
def test_false_alarm_costs_one_move_and_no_node(start):
    cluster = start(3, meta="lease=300ms")
    begin = time.monotonic()
    cluster.pause_daemon("n1", 0.7)
    wait_until_started_on(cluster, "n2")
    cluster.wait_until_ready()
    assert [name for name in cluster.probe.history(begin) if name != "nobody"] == ["n1", "n2"]
    assert cluster.fenced() == [] and not cluster.has_address("n1")

    # A node that the configuration prefers gets the address back.
    cluster.crm("--wait -F configure location home g-web 1000: n2")
    cluster.pause_daemon("n2", 0.7)
    eventually(lambda: "no longer answering" in "".join(read_file(node.log) for node in cluster.nodes.values()), "the way back")
    wait_for(cluster, "n2")
    cluster.wait_until_ready()
    assert [name for name in cluster.nodes if cluster.has_address(name)] == ["n2"]


@pytest.mark.serial
def test_loss_of_the_standby_or_the_witness_costs_no_request(start):
    cluster = start()
    begin = time.monotonic()
    cluster.stop_witness()
    eventually(lambda: "after fencing, because too few votes" in cluster.status(), "the status to say so")
    # Within a lease, the owner dismisses its successor, and then needs no votes.
    time.sleep(1)
    cluster.pause_daemon("n2", 1.2)
    cluster.witness.start_server()
    cluster.wait_until_ready()
    cluster.lose_power("n2")
    eventually(lambda: "OFFLINE: [ n2 ]" in cluster.status(), "n2 to count as down")
    cluster.stop_witness()
    time.sleep(2)
    assert cluster.probe.history(begin) == cluster.probe6.history(begin) == ["n1"]


def test_crashes_and_maintenance_keep_the_address_and_no_filter_outlives_it(start):
    cluster = start(meta="lease=3s")
    begin = time.monotonic()
    for name in cluster.nodes:
        cluster.crash_daemons(name)
        cluster.start_nodes(name)
        eventually(lambda: not cluster.is_ready(), "the restart to show")
        cluster.wait_until_ready()
    cluster.crm("--wait configure property maintenance-mode=true")
    for name in ("n2", "n1"):
        assert cluster.stop_daemons(name)
    time.sleep(3.5)
    assert not any(map(cluster.has_filter, cluster.nodes))
    cluster.start_nodes()
    eventually(lambda: "Online: [ n1 n2 ]" in cluster.status(), "both nodes")
    cluster.crm("--wait configure property maintenance-mode=false")
    cluster.wait_until_ready()
    assert cluster.probe.history(begin) == ["n1"] and cluster.fenced() == []

    # The successor does not take a stop for a failure.
    begin = time.monotonic()
    cluster.crm("--wait resource stop g-web")
    time.sleep(3.5)
    assert cluster.probe.history(begin) in (["n1", "nobody"], ["nobody"])
    cluster.crm("--wait -F configure delete g-web web-vip web-six")
    eventually(lambda: not any(map(cluster.has_filter, cluster.nodes)), "the filter to go")


def test_pulled_client_cable_moves_the_address_unless_all_have_lost_theirs(start):
    cluster = start()
    # The scheduler alone would wait for an hour.
    cluster.crm("--wait resource param web-vip set link_delay 1h")
    cluster.crm("--wait resource param web-six set link_delay 1h")
    cluster.wait_until_ready()
    cluster.network.set_cable("n1", False, CLIENTS)
    wait_for(cluster, "n2")
    wait_until_started_on(cluster, "n2")
    outages = cluster.crm("history outages", "n2")
    assert "failed on n1" in outages and outages.count("was down") == 1, outages
    assert set(re.findall(r"until it was running on (\w+)", cluster.crm("history outages --details", "n2"))) == {"n2"}
    cluster.network.set_cable("n2", False, CLIENTS)
    time.sleep(2)
    assert cluster.has_address("n2") and not cluster.has_address("n1")
    cluster.network.set_cable("n2", True, CLIENTS)
    wait_for(cluster, "n2")
    assert cluster.fenced() == []


def test_nothing_promises_a_lease_that_cannot_take_effect(start):
    cluster = start()
    answer = cluster.crm("resource meta web-vip set lease 50ms 2>&1 || true")
    assert "from 100ms to 5s" in answer, answer
    cluster.crm("--wait maintenance on")
    assert "none, because it is not managed" in cluster.status() and "after fencing" not in cluster.status()


def test_status_says_why_an_address_waits_for_fencing(start):
    cluster = start(has_witness=False, is_leased=False)
    eventually(lambda: "after fencing, because a lease needs a witness server or a third node" in cluster.status(), "the reason")
    assert not any(map(cluster.has_filter, cluster.nodes))
    cluster.lose_power("n1")
    wait_for(cluster, "n2")
    assert cluster.fenced() == ["n1"]


def lease_attributes(cluster):
    status = ElementTree.fromstring(cluster.nodes["n1"].run("cibadmin", "--query").stdout).find("status")
    return {pair.get("id"): pair.get("value") for pair in status.iter("nvpair") if re.match("lockstep-(lease|successor)-", pair.get("name"))}


@pytest.mark.parametrize("options", [{"has_witness": False}, {"witness_settings": DIRECTORY_SETTINGS}], ids=["none", "directory"])
def test_move_in_a_pair_without_a_witness_server_writes_nothing_about_leases(start, options):
    cluster = start(is_leased=False, **options)
    eventually(lambda: "needs a witness server" in cluster.status(), "the reason")
    before = lease_attributes(cluster)
    cluster.move_to("n2")
    assert "needs a witness server" in cluster.status()
    assert lease_attributes(cluster) == before
    assert not [name for name in before if "successor" in name]


def test_witness_that_is_added_to_a_running_pair_gives_its_addresses_a_lease(start):
    cluster = start()
    original = cluster.nodes["n1"].run("cat", "/etc/corosync/corosync.conf").stdout

    def reload(text):
        for node in cluster.nodes.values():
            node.run("tee", "/etc/corosync/corosync.conf", text=text).check_returncode()
        cluster.nodes["n1"].run("corosync-cfgtool", "-R").check_returncode()

    cluster.crm("--wait -F configure load update -",
                text='primitive fence stonith:fence_lab params pcmk_host_list="n1 n2"\nproperty stonith-watchdog-timeout=0\n')
    reload(re.sub(r"witness \{[^}]*\}", "", original))
    eventually(lambda: "needs a witness server" in cluster.status(), "the reason")
    cluster.move_to("n2")
    reload(original)
    cluster.wait_until_ready()


def test_interface_that_takes_no_filter_and_resources_that_follow_rule_out_a_lease(start):
    cluster = start(3)
    for name in ("n2", "n3"):
        cluster.nodes[name].run("sh", "-ec", "tc qdisc delete dev eth1 clsact; tc qdisc add dev eth1 ingress").check_returncode()
    eventually(lambda: "after fencing, because its successor is not ready" in cluster.status(), "the reason")
    cluster.move_to("n2")
    eventually(lambda: "after fencing, because eth1 has the queueing discipline ingress" in cluster.status(), "the reason")
    cluster.move_to("n1")
    cluster.crm("--wait -F configure load update -", text="primitive mail ocf:heartbeat:Dummy\ncolocation with-web inf: mail g-web\n")
    assert "after fencing, because the constraint with-web ties it to" in cluster.status()
    eventually(lambda: not any(map(cluster.has_filter, cluster.nodes)), "the filter to go")
    assert cluster.probe.now() == ["n1"]


def inflict(cluster, chance, lease):
    """Inflicts one fault, which most often strikes the node that answers, and ends it. Returns its description."""
    name = chance.choice([*cluster.nodes, *cluster.probe.now() * 3])
    others = [other for other in cluster.network.hosts if other not in (name, "client")]
    some = chance.sample(others, chance.randint(1, len(others)))
    seconds = chance.uniform(0.5, 2.5) * lease if chance.random() < 0.9 else chance.uniform(3, 8)
    kinds = {"power": 1, "kill": 1, "freeze": 3, "cable": 2, "client cable": 2, "partition": 3, "deaf": 2, "mute": 2, "loss": 2, "move": 1,
             "witness": 1 if cluster.witness else 0}
    (kind,) = chance.choices(list(kinds), list(kinds.values()))
    cuts = {"partition": (both_ways([name], some), 100), "deaf": ([(other, name) for other in some], 100),
            "mute": ([(name, other) for other in some], 100), "loss": (both_ways([name], others), 80)}
    if kind in cuts:
        with cluster.network.dropping(cuts[kind][0], percent=cuts[kind][1]):
            time.sleep(seconds)
    elif kind.endswith("cable"):
        links = [CLIENTS] if kind == "client cable" else range(cluster.network.links)
        for is_plugged in (False, True):
            for link in links:
                with contextlib.suppress(Exception):  # The node may have been fenced.
                    cluster.network.set_cable(name, is_plugged, link)
            time.sleep(0 if is_plugged else seconds)
    elif kind == "freeze":
        cluster.pause_daemon(name, seconds)
    elif kind == "move":
        cluster.nodes[name].run("sh", "-c", f"crm_resource -r g-web --move --node {chance.choice(list(cluster.nodes))}; crm_resource -r g-web --clear")
    elif kind == "witness":
        cluster.stop_witness()
        cluster.pause_daemon(name, chance.uniform(0, 1.5) * lease)
        cluster.witness.start_server()
    else:
        cluster.lose_power(name) if kind == "power" else cluster.crash_daemons(name)
        time.sleep(seconds)
    return f"{kind} at {name} for {seconds:.2f} s"


@pytest.mark.long
@pytest.mark.timeout(7200)
@pytest.mark.parametrize("count", [2, 3])
def test_random_faults(start, count):
    """FAULTS and SEED choose the run."""
    chance, lease = random.Random(f"{os.environ.get('SEED', 1)} {count}"), 0.5
    cluster = start(count, meta="lease=500ms")
    moves = 0
    for number in range(int(os.environ.get("FAULTS", 250))):
        begin = time.monotonic()
        fault = inflict(cluster, chance, lease)

        def is_repaired():
            cluster.start_nodes()
            return cluster.is_ready() and len(cluster.probe.now()) == len(cluster.probe6.now()) == 1

        # Some faults strike while the cluster is still recovering.
        if chance.random() < 0.7:
            eventually(is_repaired, f"recovery from fault {number}, {fault}", 120)
        cluster.start_nodes()
        history = cluster.probe.history(begin)
        moves += len(set(history) - {"nobody"}) > 1
        print(time.strftime("%T"), number, fault, history, flush=True)
        assert cluster.overlaps() == []
    assert moves > 0
    print(f"{moves} faults moved the address; fenced or reset: {len(cluster.fenced())}")
