"""Firewall reloads and network outages get no healthy node fenced."""
import time

import pytest

from harness.lab import CLUSTER, eventually

# The kernel removes the port from the set after its timeout, however busy the host is.
FIREWALL = """table inet reload {
    set closed { type inet_service; flags timeout; }
    chain input { type filter hook input priority 0; udp dport @closed reject; }
    chain output { type filter hook output priority 0; udp dport @closed drop; }
}"""


def journal(host):
    return host.run("journalctl", "--unit=lockstepd", "--output=cat").stdout


def test_rejecting_firewall_fences_nobody(pair):
    n1, n2 = pair.hosts
    pair.configure("primitive service ocf:heartbeat:Dummy")
    n2.sh("nft -f -", text=FIREWALL)
    # Longer than the token timeout of 3 s. Corosync 3.1.7 survives this too.
    n2.sh("nft add element inet reload closed '{ 5405 timeout 4s }'")
    n1.sh("crm --wait configure property cluster-delay=61s")
    assert "the token was lost" in journal(n1)
    assert "was lost" not in journal(n1).replace("token was lost", "") and pair.fenced() == []


@pytest.mark.long
@pytest.mark.parametrize("outage", [5.5, 12], ids=["quorum-kept", "quorum-lost"])
def test_node_whose_switch_port_returns_late_is_not_fenced(start_lab, outage):
    lab = start_lab(3)
    lab.form_cluster()
    lab.set_up_fencing()
    lab.configure("primitive service ocf:heartbeat:Dummy\nproperty dc-deadtime=5min")
    lab.network.partition([], links=[CLUSTER])
    time.sleep(outage)
    lab.network.partition([["n1", "n2"]], links=[CLUSTER])
    for host in lab.hosts[:2]:
        eventually(lambda: "for n3 to join before it is fenced" in " ".join(host.run("crm", "status").stdout.split()), "the grace period")
    lab.network.partition([["n1", "n2", "n3"]], links=[CLUSTER])
    lab.wait_until_online()
    eventually(lambda: lab.locations("service"), "the service to run")
    assert lab.fenced() == []
