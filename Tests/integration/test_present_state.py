"""The cluster acts on what really runs, even if a failure has expired, a clock is wrong, or a node was away during a change."""
import contextlib
import sys
import tempfile
import time

import pytest

from harness import REPOSITORY, read_file, wait_until
from harness.lab import eventually

sys.path.insert(0, f"{REPOSITORY}/Tests/chaos")
from operating import faults, processes  # noqa: E402
from operating.installation import Installation  # noqa: E402


@pytest.fixture
def install(request, start_lab):
    """A function that sets up a pair with "device" fencing, or with a "remote" node too. Real processes tell what runs where."""
    def start(kind):
        cluster = Installation(tempfile.mkdtemp(prefix="lab."), kind, is_verbose=True)
        request.addfinalizer(lambda: check(cluster))
        cluster.set_up()
        return cluster

    def check(cluster):
        cluster.lab.save_journals(request.node.log_directory)
        assert not cluster.has_failed(), cluster.violations.entries

    return start


def service(name, node, options="op monitor interval=1s", duration=100):
    return f"primitive {name} ocf:chaos:Process params duration={duration} {options}\nlocation home-{name} {name} inf: {node}\n"


def expect_running(cluster, places, duration=100):
    """Waits until exactly these services run, each on its node and with this parameter."""
    expected = {place: str(duration) for place in places.items()}
    wait_until(40, lambda: cluster.truth.serving() == expected)
    assert cluster.truth.serving() == expected


def calls(cluster, action):
    return [text for _, text in cluster.truth.log() if text.endswith(f" {action}")]


@contextlib.contextmanager
def missed(cluster, host, absence):
    """Runs the block after the other member has lost the host, and then lets that return before it could be fenced."""
    other = next(each for each in cluster.hosts if each is not host)
    with host.bmc.unreachable():
        with absence:
            eventually(lambda: faults.is_lost(host, other), f"{host.name} to be missed")
            yield
        eventually(lambda: other.status().find(f"nodes/node[@name='{host.name}'][@online='true'][@unclean='false']") is not None, "its return")


def test_failures_are_recovered_despite_their_expiry_and_a_slow_clock(install):
    cluster = install("device")
    n1, n2 = cluster.hosts
    assert n1.status().find("summary/current_dc").get("name") == "n1"
    cluster.set_clock(n2, -7200)
    cluster.lab.configure(service("expired", "n1", "op monitor interval=1s meta failure-timeout=2s") + service("late", "n2"))
    n1.sh("crm --wait resource unmanage expired; fuser --silent --kill /run/expired.pid")
    n2.sh("fuser --silent --kill /run/late.pid")
    time.sleep(6)  # Nothing shows that the failure would have expired by now.
    n1.sh("crm resource manage expired")
    expect_running(cluster, {"expired": "n1", "late": "n2"})


def test_services_that_are_renamed_or_changed_during_a_pause_or_a_crash_run_once_and_as_configured(install):
    cluster = install("remote")
    n1, n2 = cluster.hosts
    cluster.lab.configure(processes.remote_node(cluster.remote) + "location connection r1 10: n1\n" + service("changed", "n1")
                          + service("near100", "n1") + service("far-changed", "r1") + service("far100", "r1"))
    expect_running(cluster, {"changed": "n1", "near100": "n1", "far-changed": "r1", "far100": "r1"})
    for old, new, absence in ((100, 200, n1.paused()), (200, 300, faults.crashed(n1))):
        eventually(lambda: cluster.lab.locations("r1") == ["n1"], "n1 to hold the connection")
        with missed(cluster, n1, absence):
            # If one change deleted both services, the command would wait for them to stop.
            for word in ("near", "far", "duration="):
                n2.sh(f"rm -f /tmp/file; crm configure export /tmp/file; sed -i s/{word}{old}/{word}{new}/g /tmp/file;"
                      "timeout 60 crm configure apply --allow-deletion /tmp/file")
        expect_running(cluster, {"changed": "n1", f"near{new}": "n1", "far-changed": "r1", f"far{new}": "r1"}, new)
        n2.sh("crm_resource --wait")
    assert cluster.lab.fenced() == []


def test_returning_node_keeps_its_long_start_and_newer_attributes_and_its_unproven_health_check(install):
    cluster = install("device")
    n1, n2 = cluster.hosts
    score = "crm_attribute --node n1 --lifetime reboot --name master-db"
    n1.sh(f"{score} --update 100; crm configure property cluster-delay=1s")
    n1.sh("crm --force configure load update -", text=service(
        "slow", "n1", "op monitor interval=1s timeout=4s op start timeout=300s op stop timeout=4s meta health-startup=1s", duration=20000))
    eventually(lambda: calls(cluster, "start"), "the start to begin")
    with missed(cluster, n1, n1.paused()):
        n2.sh(f"{score} --update -INFINITY")
    # The start outlasts the timeouts of a probe and a stop that would queue behind it.
    eventually(cluster.truth.serving, "the start to end")
    assert "Failed Resource Actions" not in n2.sh("crm_mon -1")
    n2.sh("crm_resource --wait")
    assert n2.sh(f"{score} --query --quiet").strip() == "-INFINITY"

    def checks():
        return len(read_file(f"{cluster.lab.shared}/checks"))

    n1.sh("crm --wait resource meta slow set health-check '/bin/echo >>/run/lab/checks; false'")
    eventually(checks, "the mistyped check to run")
    n1.sh("crm --wait maintenance on; crm cluster restart")
    cluster.lab.wait_until_online()
    n1.sh("crm --wait maintenance off")
    before = checks()
    eventually(lambda: calls(cluster, "stop") or checks() > before + 5, "the check to fail several times")
    assert (calls(cluster, "start"), calls(cluster, "stop"), cluster.lab.fenced()) == (["n1 slow start"], [], [])
